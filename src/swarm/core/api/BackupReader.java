package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;

import java.util.function.UnaryOperator;
import swarm.core.model.Dependency;
import swarm.core.store.Snapshot;
import swarm.core.store.View;
import swarm.json.JsonException;

/// Reads the body of a restore while it arrives. Another file is refused at its first line, and a
/// backup that the heap cannot hold before the heap is full.
public final class BackupReader {
    /// A line has one object, which has fitted into a segment of the log.
    private static final int LINE_BYTES_MAX = 4 << 20;

    private final FileLimit limit;
    private final Snapshot.Reader lines;

    /// `intern` is as for [Snapshot.Reader].
    public BackupReader(FileLimit limit, UnaryOperator<Dependency> intern) {
        this.limit = limit;
        this.lines = new Snapshot.Reader(intern);
    }

    /// Reads the next bytes of the body.
    public void add(byte[] piece) throws ApiException {
        try {
            lines.add(piece);
        } catch (JsonException e) {
            throw unreadable(e.getMessage());
        }
        if (lines.openLineBytes() > LINE_BYTES_MAX) {
            throw unreadable("it is not the stream of /swarm/backup");
        }
        limit.checkBackup(lines.fileBytes());
    }

    /// Returns the state, after the body has ended.
    public View finish() throws ApiException {
        try {
            View backup = lines.finish();
            refuseIf(backup.cluster().isEmpty(), 400, "the backup has no swarm");
            return backup;
        } catch (JsonException e) {
            throw unreadable(e.getMessage());
        }
    }

    private static ApiException unreadable(String cause) {
        return new ApiException(400, "cannot read the backup: " + cause);
    }
}
