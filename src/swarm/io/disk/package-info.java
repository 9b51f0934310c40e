/// A node's persistent state. It is a directory with the log, the snapshots and some small files.
///
/// - `Disk` is one flat directory with its operations. `FileDisk` is a real one. The simulated one
///   can lose, keep or tear everything that was not synced.
/// - `Wal` is the log. Its segments are filled with zeros in advance, and a round needs
///   one write and one sync.
/// - `Snapshots` stores the state up to an index, in a temporary file that is then renamed.
/// - `Seal` encrypts both types of file. `FileHeader` begins a file, and
///   `RecordHeader` begins a record.
/// - `SegmentScan` distinguishes a torn tail, which was never acknowledged, from damage, which is
///   reported as `CorruptLogException`. `LogReader` joins the segments.
/// - `StateDir` defines the layout and the owner of the state directory, and
///   admits only one daemon.
///
/// swarm-state(5) describes the bytes, and the result of a crash at each step. This package does
/// not interpret log entries.
///
/// Start with [swarm.io.disk.Wal].
/// Next: `io.transport`.
package swarm.io.disk;
