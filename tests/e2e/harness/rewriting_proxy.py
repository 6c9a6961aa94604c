"""A proxy that removes the words from errors and warnings."""
import contextlib
import http.client
import http.server
import json
import threading

REPLACED = 'Lorem ipsum'
TEXTS = ('title', 'detail', 'error', 'summary', 'warning', 'warnings', 'conflicts')
OF_CONNECTION = ('connection', 'content-length', 'transfer-encoding')


def without_words(value, key=''):
    if isinstance(value, dict):
        return {name: without_words(one, name) for name, one in value.items()}
    if isinstance(value, list):
        return [without_words(one, key) for one in value]
    return REPLACED if key in TEXTS and isinstance(value, str) and value else value


def start_proxy(env, port, rewrite=without_words):
    """Starts a proxy for the server on `port`, and returns the proxy's port."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def forward(self):
            body = self.rfile.read(int(self.headers.get('Content-Length', 0)))
            del self.headers['Accept-Encoding']
            with contextlib.closing(http.client.HTTPConnection('127.0.0.1', port)) as upstream, \
                    contextlib.suppress(ConnectionError, http.client.IncompleteRead):
                upstream.request(self.command, self.path, body or None, dict(self.headers))
                self.relay(upstream.getresponse())

        def relay(self, response):
            self.send_response_only(response.status)
            for name, value in response.getheaders():
                if name == 'Warning' and rewrite is without_words:
                    value = f'299 - "{REPLACED}"'
                if name.lower() not in OF_CONNECTION:
                    self.send_header(name, value)
            self.send_header('Connection', 'close')
            if response.headers.get_content_subtype() in ('json', 'problem+json'):
                body = response.read()
                body = body and json.dumps(rewrite(json.loads(body))).encode()
                self.send_header('Content-Length', str(len(body)))
                self.end_headers()
                self.wfile.write(body)
                return
            self.end_headers()
            while piece := response.read1():
                self.wfile.write(piece)

        do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = forward

    server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Handler)
    server.socket.listen(128)  # A browser opens many connections at once.
    threading.Thread(target=server.serve_forever, daemon=True).start()
    env.closers.append(server.shutdown)
    return server.server_port
