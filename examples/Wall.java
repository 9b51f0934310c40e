import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Exchange;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.HttpServer;
import swarm.http.Request;
import swarm.http.ServerLimits;
import swarm.http.Timeouts;
import swarm.json.Json;
import swarm.json.JsonException;

/// A page for the wall of a classroom: the nodes of a swarm, their tasks and raft's term, live.
///
///     SWARM_HOST=unix:///run/swarm.sock java -cp swarm.jar examples/Wall.java [PORT]
///
/// `SWARM_HOST` may list several sockets, separated by commas. The page shows the copy of a manager
/// that has a leader, or else of any manager that answers.
///
/// This is a client of Docker's API like any other. It reads the lists of nodes, services and tasks
/// once a second, and at once after an event, because the events of the API do not include tasks of
/// other nodes. Browsers get each new state as a server-sent event. The page is served on loopback
/// only and loads nothing from elsewhere.
///
/// The picture in README.md is made like this, with `--no-sandbox` for root:
///
///     chromium --headless --window-size=1120,600 --screenshot=examples/wall.png URL
public final class Wall {
    private static final String API = "/v1.41";
    /// The filter for tasks that need no update, which Docker's client uses for its progress bars.
    private static final String UP_TO_DATE = Request.escaped("{\"_up-to-date\":{\"true\":true}}");
    private static final long POLL_MS = 1_000;
    /// How long a task that has ended stays on the page.
    private static final Duration SHOWN = Duration.ofSeconds(20);
    private static final int NEWS_MAX = 8;
    /// The states of tasks that are news.
    private static final List<String> NEWS = List.of("running", "failed", "complete");
    private static final Headers HTML = Headers.of("Content-Type", "text/html; charset=utf-8")
            .with("Cache-Control", "no-store").with("Content-Security-Policy", "default-src 'none';"
                    + " connect-src 'self'; img-src data:; style-src 'unsafe-inline';"
                    + " script-src 'unsafe-inline'");
    private static final Timeouts PATIENCE = new Timeouts(5_000, 10_000, 10_000);

    /// The daemons to ask. The one that the page shows is moved to the front.
    private final List<Endpoint> daemons;
    /// The daemon that the page shows, for the thread that follows its events.
    private volatile Endpoint daemon;
    private final Thread follower = Thread.ofVirtual().unstarted(this::followEvents);
    /// The last things that happened, newest first. Guarded by this.
    private final ArrayDeque<Json> news = new ArrayDeque<>();
    /// What the page shows, as JSON. Guarded by this; waiting threads are notified of a change.
    private String shown = "{}";
    /// Whether an event has arrived since the last poll. Guarded by this.
    private boolean stirred;
    /// The states of the tasks by id, and the leader's name, at the last poll.
    private TreeMap<String, String> before = new TreeMap<>();

    /// What one manager has answered. `error` is its own account of what is wrong.
    private record Copy(Endpoint from, String error, long term, List<Json.Obj> nodes,
            List<Json.Obj> services, List<Json.Obj> tasks, List<Json.Obj> upToDate) {
        boolean led() {
            return nodes.stream().anyMatch(node -> node.obj("ManagerStatus").bool("Leader"));
        }
    }

    private Wall(List<Endpoint> daemons) {
        this.daemons = daemons;
        this.daemon = daemons.getFirst();
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        List<Endpoint> daemons = new ArrayList<>();
        for (String host : host().split(",(?=\\w+://)")) {
            daemons.add(Endpoint.parse(host));
        }
        Wall wall = new Wall(daemons);
        ServerSocketChannel listener = ServerSocketChannel.open();
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(),
                args.length == 0 ? 0 : Integer.parseInt(args[0])));
        String address = "127.0.0.1:" + listener.socket().getLocalPort();
        wall.poll();
        new HttpServer(listener, ServerLimits.STANDARD, exchange -> wall.serve(exchange, address),
                problem -> System.err.println("request failed: " + problem)).start();
        System.out.println("http://" + address + "/");
        wall.follower.start();
        while (true) {
            wall.awaitEvent();
            wall.poll();
        }
    }

    /// Returns the addresses of the daemons, by default that of root's daemon.
    private static String host() {
        return Optional.ofNullable(System.getenv("SWARM_HOST")).filter(host -> !host.isEmpty())
                .orElse("unix:///run/swarm.sock");
    }

    /// Serves the page at `/` and its states at `/events`. Refuses other names for this machine, so
    /// that no page from elsewhere can read the swarm.
    private void serve(Exchange exchange, String address) throws IOException {
        String host = exchange.request().headers().value("Host");
        String path = exchange.request().path();
        if (!host.equals(address) && !host.equals(address.replace("127.0.0.1", "localhost"))) {
            exchange.respond(403, HTML, "Open http://%s/".formatted(address).getBytes());
        } else if (path.equals("/")) {
            exchange.respond(200, HTML, PAGE.replace("{STATE}", shown().replace("<", "\\u003c"))
                    .getBytes(StandardCharsets.UTF_8));
        } else if (path.equals("/events")) {
            Thread here = Thread.currentThread();
            exchange.whenClientLeaves(here::interrupt);
            tell(exchange.stream(200, Headers.of("Content-Type", "text/event-stream")));
        } else {
            exchange.respond(404, HTML, new byte[0]);
        }
    }

    private synchronized String shown() {
        return shown;
    }

    private void tell(OutputStream out) throws IOException {
        String told = "";
        try {
            while (true) {
                synchronized (this) {
                    while (told.equals(shown)) {
                        wait();
                    }
                    told = shown;
                }
                out.write(("data: " + told + "\n\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (InterruptedException left) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void awaitEvent() throws InterruptedException {
        if (!stirred) {
            wait(POLL_MS);
        }
        stirred = false;
    }

    private synchronized void happened(String text) {
        news.addFirst(Json.obj().with("text", text)
                .with("time", LocalTime.now().truncatedTo(ChronoUnit.SECONDS).toString()));
        if (news.size() > NEWS_MAX) {
            news.removeLast();
        }
    }

    /// Reads the daemon's events about nodes and services, and asks again when the stream ends.
    /// An interrupt ends it, when the page turns to another daemon.
    private void followEvents() {
        String filter = Request.escaped("{\"type\":[\"node\",\"service\"]}");
        while (true) {
            Thread.interrupted();
            try (HttpClient events = new HttpClient(daemon, Timeouts.NONE, 0);
                    ClientResponse answer = events.send(new Request("GET",
                            API + "/events?filters=" + filter, Headers.NONE), new byte[0]);
                    BufferedReader lines = new BufferedReader(new InputStreamReader(answer,
                            StandardCharsets.UTF_8))) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    happened(text(Json.parse(line).asObj()));
                    pollNow();
                }
            } catch (IOException | JsonException gone) {
                pollNow();
            }
            LockSupport.parkNanos(Duration.ofMillis(POLL_MS).toNanos());
        }
    }

    private synchronized void pollNow() {
        stirred = true;
        notifyAll();
    }

    /// Returns an event as a sentence: `node1 is down`.
    private static String text(Json.Obj event) {
        Json.Obj attributes = event.obj("Actor").obj("Attributes");
        String name = attributes.str("name").isEmpty() ? "a new node" : attributes.str("name");
        List<String> sentences = new ArrayList<>();
        attributes.members().forEach((fact, value) -> {
            if (fact.endsWith(".new")) {
                sentences.add(sentence(fact.replace(".new", ""), value.asStr()).formatted(name));
            }
        });
        return sentences.isEmpty() ? name + " was " + event.str("Action") + "d"
                : String.join("; ", sentences);
    }

    /// Returns the sentence for the new value of a fact, with `%s` for the node or service.
    private static String sentence(String fact, String value) {
        String plain = value.replace("%", "%%");
        return switch (fact) {
            case "state" -> value.equals("unknown") ? "%s has not reported yet" : "%s is " + plain;
            case "role" -> "%s is now a " + plain;
            case "replicas" -> "%s is scaled to " + plain;
            case "updatestate" -> (value.startsWith("rollback") ? "the rollback" : "the update")
                    + " of %s " + switch (value.replace("rollback_", "")) {
                        case "paused" -> "has paused, because a task failed";
                        case "completed" -> "is complete";
                        default -> "has begun";
                    };
            default -> "the " + fact + " of %s is now " + plain;
        };
    }

    private static Json get(Endpoint from, String path) throws IOException {
        try (HttpClient http = new HttpClient(from, PATIENCE, 0);
                ClientResponse answer = http.send(new Request("GET", API + path, Headers.NONE),
                        new byte[0])) {
            Json body = Json.parse(answer.readAllBytes());
            if (answer.status() != 200) {
                throw new IOException(body.asObj().str("message"));
            }
            return body;
        } catch (JsonException unreadable) {
            throw new IOException(unreadable.getMessage(), unreadable);
        }
    }

    /// Reads a list from a manager's own copy, which it has without a leader too.
    private static List<Json.Obj> list(Endpoint from, String path) throws IOException {
        return get(from, path + (path.contains("?") ? "&" : "?") + "stale=1").asArr().stream()
                .map(Json::asObj).toList();
    }

    /// Returns a manager's term in raft; 0 if its daemon does not tell, like Docker's.
    private static long term(Endpoint from) {
        try {
            return get(from, "/swarm/raft").asObj().num("Term");
        } catch (IOException unknown) {
            return 0;
        }
    }

    /// Returns the first copy that has a leader, or else the first of all.
    private Copy read() throws IOException {
        List<Copy> copies = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (Endpoint from : daemons) {
            try {
                copies.add(new Copy(from, get(from, "/info").asObj().obj("Swarm").str("Error"),
                        term(from), list(from, "/nodes"), list(from, "/services?status=true"),
                        list(from, "/tasks"), list(from, "/tasks?filters=" + UP_TO_DATE)));
                if (copies.getLast().led()) {
                    return copies.getLast();
                }
            } catch (IOException failed) {
                failures.add(from.text() + ": " + failed.getMessage());
            }
        }
        return copies.stream().findFirst().orElseThrow(() -> new IOException(failures.getFirst()));
    }

    /// Asks for the state of the swarm and tells it to the browsers if it has changed.
    private void poll() {
        Json.Obj next;
        try {
            Copy copy = read();
            if (copy.from() != daemon) {
                daemon = copy.from();
                daemons.remove(daemon);
                daemons.addFirst(daemon);
                follower.interrupt();
            }
            next = state(copy).with("term", copy.term())
                    .with("services", new Json.Arr(copy.services().stream().map(Wall::count)
                            .sorted(Comparator.comparing(Json::text)).toList()))
                    .with("problem",
                            copy.led() ? copy.error() : "No leader: nothing can be changed");
        } catch (IOException problem) {
            next = Json.obj().with("problem", "Cannot read the swarm at " + problem.getMessage());
        }
        synchronized (this) {
            String text = next.with("news", new Json.Arr(List.copyOf(news))).text();
            if (!text.equals(shown)) {
                shown = text;
                notifyAll();
            }
        }
    }

    /// Returns a service's name, its running and desired tasks, and its unfinished update.
    private static Json count(Json.Obj service) {
        Json.Obj tasks = service.obj("ServiceStatus");
        return Json.obj().with("name", service.obj("Spec").str("Name"))
                .with("running", tasks.num("RunningTasks"))
                .with("desired", tasks.num("DesiredTasks")).with("update", update(service));
    }

    /// Returns the state of a service's update or rollback; empty if there is none or it is over.
    private static String update(Json.Obj service) {
        String state = service.obj("UpdateStatus").str("State");
        return state.endsWith("completed") ? "" : state.replace('_', ' ');
    }

    /// During an update, returns whether a task has the `new` template or an `old` one.
    private static String age(Json.Obj service, boolean upToDate) {
        if (update(service).isEmpty()) {
            return "";
        }
        return upToDate ? "new" : "old";
    }

    /// Returns the page's view of the swarm: its nodes by name, each with its tasks, and the tasks
    /// that wait for a node.
    private Json.Obj state(Copy copy) {
        List<Json.Obj> nodes = copy.nodes();
        TreeSet<String> upToDate = new TreeSet<>();
        copy.upToDate().forEach(task -> upToDate.add(task.str("ID")));
        TreeMap<String, String> names = new TreeMap<>();
        copy.services().forEach(service ->
                names.put(service.str("ID"), service.obj("Spec").str("Name")));
        TreeMap<String, Json.Obj> byId = new TreeMap<>();
        copy.services().forEach(service -> byId.put(service.str("ID"), service));
        nodes.forEach(node -> names.put(node.str("ID"), node.obj("Description").str("Hostname")));
        List<String> down = nodes.stream()
                .filter(node -> node.obj("Status").str("State").equals("down"))
                .map(node -> node.str("ID")).toList();
        TreeMap<String, List<Json>> boxes = new TreeMap<>();
        TreeMap<String, String> now = new TreeMap<>();
        for (Json.Obj task : copy.tasks().stream().sorted(Comparator.comparing((Json.Obj task) ->
                names.getOrDefault(task.str("ServiceID"), "")).thenComparing(task ->
                task.num("Slot")).thenComparing(task -> task.str("CreatedAt"))).toList()) {
            String name = names.getOrDefault(task.str("ServiceID"), "removed")
                    + (task.num("Slot") == 0 ? "" : "." + task.num("Slot"));
            String node = task.str("NodeID");
            String state = state(task, down.contains(node));
            String error = task.obj("Status").str("Err");
            now.put(task.str("ID"), state);
            if (!before.isEmpty() && NEWS.contains(state)
                    && !state.equals(before.getOrDefault(task.str("ID"), ""))) {
                happened(name + (node.isEmpty() ? "" : " on " + names.getOrDefault(node, node))
                        + ": " + state + (error.isEmpty() ? "" : " (" + error + ")"));
            }
            if (!state.isEmpty()) {
                List<Json> all = boxes.computeIfAbsent(node, _ -> new ArrayList<>());
                all.removeIf(box -> state.equals("failed") && box.asObj().str("state").equals(state)
                        && box.asObj().str("name").equals(name));
                all.add(Json.obj().with("name", name).with("state", state).with("error", error)
                        .with("age", age(byId.getOrDefault(task.str("ServiceID"), Json.obj()),
                                upToDate.contains(task.str("ID")))));
            }
        }
        String leader = nodes.stream().filter(node -> node.obj("ManagerStatus").bool("Leader"))
                .map(node -> names.get(node.str("ID"))).findFirst().orElse("nobody");
        if (!before.isEmpty() && !leader.equals(before.get("leader"))) {
            happened(leader + " leads");
        }
        now.put("leader", leader);
        before = now;
        return Json.obj().with("nodes", new Json.Arr(nodes.stream()
                .sorted(Comparator.comparing(node -> padded(names.get(node.str("ID")))))
                .map(node -> column(node, boxes.getOrDefault(node.str("ID"), List.of()))).toList()))
                .with("waiting", new Json.Arr(boxes.getOrDefault("", List.of())));
    }

    /// Makes `node2` come before `node10`.
    private static String padded(String name) {
        return name.replaceAll("(?<!\\d)\\d(?!\\d)", "0$0");
    }

    /// Only a leader can mark a node as down, so a manager's reachability is shown until then.
    private static Json column(Json.Obj node, List<Json> tasks) {
        Json.Obj manager = node.obj("ManagerStatus");
        String state = node.obj("Status").str("State");
        boolean silent = !state.equals("down") && manager.str("Reachability").equals("unreachable");
        return Json.obj().with("name", node.obj("Description").str("Hostname"))
                .with("role", manager.bool("Leader") ? "leader"
                        : manager.isEmpty() ? "worker" : "manager")
                .with("state", silent ? "unreachable" : state)
                .with("availability", node.obj("Spec").str("Availability"))
                .with("tasks", new Json.Arr(tasks));
    }

    /// Returns the state that the page shows for a task. Empty if it does not show the task.
    private static String state(Json.Obj task, boolean nodeDown) {
        Json.Obj status = task.obj("Status");
        boolean wanted = !task.str("DesiredState").equals("shutdown")
                && !task.str("DesiredState").equals("remove");
        boolean recent = Instant.parse(status.str("Timestamp"))
                .isAfter(Instant.now().minus(SHOWN));
        return switch (status.str("State")) {
            case "running" -> nodeDown ? "lost" : wanted ? "running" : "stopping";
            case "failed", "rejected" -> recent ? "failed" : "";
            case "complete" -> recent ? "complete" : "";
            case "shutdown", "remove", "orphaned" -> "";
            case "new", "pending" -> wanted ? "waiting" : "";
            default -> !wanted ? "" : nodeDown ? "lost" : "starting";
        };
    }

    private static final String PAGE = """
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width">
        <title>swarm</title>
        <link rel="icon" href="data:,">
        <style>
        :root { color-scheme: light dark; --page: #f4f5f7; --card: #fff; --ink: #1c2430;
            --faint: #5c6675; --line: #cfd5de; --running: #1d7a4f; --starting: #1f5fa8;
            --failed: #b3261e; --leader: #8a5a00; --old: #5c6675; --zoom: 1;
            font: calc(clamp(14px, 1.45vw, 30px) * var(--zoom))/1.35 system-ui, sans-serif; }
        @media (prefers-color-scheme: dark) { :root { --page: #12161c; --card: #1c222b;
            --ink: #e8ecf2; --faint: #a3adbb; --line: #39424f; --running: #23855a;
            --starting: #3b7fcf; --failed: #c93c33; --leader: #f0b849; } }
        * { box-sizing: border-box; margin: 0; }
        body { background: var(--page); color: var(--ink); min-height: 100vh; padding: 1.2rem;
            display: flex; flex-direction: column; gap: 1.2rem; }
        #problem { background: var(--failed); color: #fff; border-radius: .4rem; padding: .5rem;
            font-size: 1.3rem; font-weight: 600; }
        #problem:empty { display: none; }
        header { display: flex; flex-wrap: wrap; gap: .2rem 2rem; font-size: 1.3rem; }
        #term { color: var(--leader); font-weight: 700; margin-left: auto; }
        .short b { color: var(--failed); }
        #nodes { display: grid; gap: 1rem; flex: 1; grid-template-rows: 1fr;
            grid-template-columns: repeat(auto-fit, minmax(11rem, 1fr)); }
        section { background: var(--card); border: .15rem solid var(--line); border-radius: .6rem;
            padding: .8rem; }
        section.leader { border-color: var(--leader); }
        section.down, section.unreachable { border-style: dashed; background: none; }
        section.down h2, section.unreachable h2 { color: var(--faint); }
        section.waiting { grid-column: 1 / -1; display: flex; flex-wrap: wrap; gap: 0 1rem;
            align-items: center; padding: .3rem .8rem .8rem; }
        h2 { font-size: 1.5rem; overflow-wrap: anywhere; }
        .about { color: var(--faint); margin-bottom: .6rem; }
        .leader .about b { color: var(--leader); }
        .about i { color: var(--failed); font-style: normal; font-weight: 700; }
        .task { border-radius: .4rem; border: .15rem solid transparent; padding: .3rem .6rem;
            margin-top: .5rem; display: flex; flex-wrap: wrap; justify-content: space-between;
            gap: 0 .6rem; }
        .task b { overflow-wrap: anywhere; }
        .running { background: var(--running); color: #fff; }
        .running.old { background: var(--old); }
        .task.starting, .task.waiting, .task.stopping { border: .15rem dashed var(--starting); }
        .failed { background: var(--failed); color: #fff; border: .15rem double #fff; }
        .lost, .complete { border-color: var(--faint); color: var(--faint); }
        .lost b { text-decoration: line-through; }
        .dense .task { display: inline-flex; margin: .2rem .2rem 0 0; padding: 0 .3rem; }
        .dense .running span { display: none; }
        .unread #nodes, .unread header { opacity: .35; }
        #news { list-style: none; padding: 0; height: 8.1rem; overflow: hidden; }
        #news time { color: var(--faint); font-variant-numeric: tabular-nums; margin-right: .8rem; }
        </style>
        <div id="problem" role="status"></div>
        <header id="facts"></header>
        <main id="nodes"></main>
        <ul id="news"></ul>
        <script>
        const at = id => document.getElementById(id);
        const make = (tag, kind, ...inner) => {
            const element = document.createElement(tag);
            element.className = kind;
            element.append(...inner);
            return element;
        };
        const signs = {running: '', failed: '✕ ', complete: '✓ '};
        const task = one => {
            const box = make('div', `task ${one.state} ${one.age}`, make('b', '', one.name),
                make('span', '', (signs[one.state] ?? '') + one.state
                    + (one.age && ', ' + one.age)));
            box.title = one.error;
            return box;
        };
        const column = node => make('section', node.role + ' ' + node.state,
            make('h2', '', node.name),
            make('p', 'about', make('b', '', (node.role == 'leader' ? '★ ' : '') + node.role),
                node.state == 'ready' ? '' : make('i', '', ' · ' + node.state),
                node.availability == 'active' ? '' : ' · ' + node.availability),
            ...node.tasks.map(task));
        const service = one => make('p', one.running < one.desired ? 'service short' : 'service',
            one.name + ' ', make('b', '', one.running + '/' + one.desired),
            one.update && ` (${one.update})`);
        const waiting = tasks => make('section', 'waiting', make('h2', '', 'no node'),
            ...tasks.map(task));
        // Packs the tasks and then shrinks the page until all of it is on the screen.
        const fit = () => {
            const root = document.documentElement;
            for (let step = 0; step <= 10; step++) {
                root.classList.toggle('dense', step > 0);
                root.style.setProperty('--zoom', .9 ** Math.max(0, step - 1));
                if (root.scrollHeight <= innerHeight) break;
            }
        };
        onresize = fit;
        const show = state => {
            document.documentElement.classList.toggle('unread', !state.nodes);
            at('problem').textContent = state.problem;
            if (state.nodes) {
                const term = make('p', '', state.term ? 'term ' + state.term : '');
                term.id = 'term';
                at('facts').replaceChildren(...state.services.map(service), term);
                at('nodes').replaceChildren(...state.nodes.map(column), ...state.waiting.length
                    ? [waiting(state.waiting)] : []);
            }
            at('news').replaceChildren(...state.news.map(one =>
                make('li', '', make('time', '', one.time), one.text)));
            fit();
        };
        show({STATE});
        const events = new EventSource('events');
        events.onmessage = event => show(JSON.parse(event.data));
        events.onerror = () => at('problem').textContent = 'The program behind this page has ended';
        </script>
        """;
}
