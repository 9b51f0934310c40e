package swarm.json;

import java.util.List;

/// A part of a parsed template. Each declaration of a variable has a number of its own, so the
/// tree has no scopes. (Go's text/template/parse)
sealed interface TemplateNode {
    /// The number of the variable `$`.
    int ROOT = 0;

    /// Text outside of actions, already trimmed.
    record Text(String text) implements TemplateNode { }

    /// Prints the value of a pipeline, unless it has variables to set.
    record Action(List<Integer> variables, Expression value) implements TemplateNode { }

    /// An `if`, `with` or `range`. Of two variables the first gets the key.
    record Block(String keyword, Action head, List<TemplateNode> body,
            List<TemplateNode> otherwise) implements TemplateNode { }

    /// Expands the template that `define` has given this name, with the value as its dot.
    record Include(String name, Expression value) implements TemplateNode { }

    /// A part of an action that has a value.
    sealed interface Expression { }

    record Constant(Json value) implements Expression { }

    record Dot() implements Expression { }

    record Variable(int number) implements Expression { }

    /// The value at a path such as `.Service.Name`.
    record Field(Expression of, String path) implements Expression { }

    record Call(String function, List<Expression> operands) implements Expression { }

    /// Each call gets the value before it as its last operand.
    record Pipeline(Expression first, List<Call> calls) implements Expression { }
}
