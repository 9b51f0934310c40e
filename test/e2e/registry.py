"""A registry at 127.0.0.1:5000 with one image, which has only /busybox. Prints the digest of its
index, and ends with its input. (OCI Distribution Specification 1.1, "Pull")"""
import gzip
import hashlib
import http.server
import io
import json
import platform
import shutil
import sys
import tarfile
import threading

PLATFORM = {"os": "linux",
            "architecture": {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]}
TYPE = "application/vnd.docker."
blobs = {"": ("application/json", b"{}")}


def digest(data):
    return "sha256:" + hashlib.sha256(data).hexdigest()


def store(kind, data):
    blobs[digest(data)] = (TYPE + kind, data)
    return {"mediaType": TYPE + kind, "size": len(data), "digest": digest(data)}


def document(kind, **members):
    return store(kind, json.dumps(dict(members, schemaVersion=2, mediaType=TYPE + kind)).encode())


class Registry(http.server.BaseHTTPRequestHandler):
    # containerd tries TLS first, and falls back only if the refusal has a status line.
    default_request_version = "HTTP/1.0"

    def do_GET(self):
        kind, data = blobs.get(self.path.split("/")[-1], ("text/plain", b""))
        self.send_response(200 if data else 404)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", len(data))
        self.end_headers()
        self.wfile.write(data if self.command == "GET" else b"")

    do_HEAD = do_GET


layer = io.BytesIO()
with tarfile.open(fileobj=layer, mode="w", dereference=True) as archive:
    archive.add(shutil.which("busybox"), "busybox")
config = document("container.image.v1+json", config={}, **PLATFORM,
                  rootfs={"type": "layers", "diff_ids": [digest(layer.getvalue())]})
manifest = document("distribution.manifest.v2+json", config=config, layers=[
    store("image.rootfs.diff.tar.gzip", gzip.compress(layer.getvalue(), 1))])
index = document("distribution.manifest.list.v2+json",
                 manifests=[dict(manifest, platform=PLATFORM)])
server = http.server.ThreadingHTTPServer(("127.0.0.1", 5000), Registry)
threading.Thread(target=server.serve_forever, daemon=True).start()
print(index["digest"], flush=True)
sys.stdin.read()
