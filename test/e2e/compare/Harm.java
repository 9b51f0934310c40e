package e2e.compare;

/// Damage to a service during the step of a script with this index.
record Harm(int step, Kind kind, String service) {
    enum Kind {
        /// The database runs without a row that it had before.
        LOST_ROWS,
        /// Two containers had one volume open.
        TWO_WRITERS,
        /// Another service writes to the same directory.
        SHARED_DIRECTORY,
        /// New services have made even hosts uneven.
        UNEVEN,
        /// A job, or a service with the restart condition `none`, started again.
        REPEATED,
        /// Too few containers run, or a job has not finished.
        SHORT,
        /// A container with a volume has ended.
        INTERRUPTED
    }

    /// Reads the result of `toString`.
    static Harm parse(String line) {
        String[] words = line.split(" ");
        return new Harm(Integer.parseInt(words[0]), Kind.valueOf(words[1]), words[2]);
    }

    @Override public String toString() {
        return step + " " + kind + " " + service;
    }
}
