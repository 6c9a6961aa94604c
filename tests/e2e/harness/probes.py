"""Helps tests that need a client to try its URLs in order, however slow the first node is."""
import socket
import socketserver
import threading

PROBE = b'GET /api/v1/health '


def read_request(reader):
    """Returns the bytes of one request, changed so that the server closes the connection after its
    response. They are empty if the client has abandoned the request."""
    head = b''
    while not head.endswith(b'\r\n\r\n'):
        if not (line := reader.readline()):
            return b''
        head += line
    head = head.replace(b'Connection: keep-alive', b'Connection: close')
    _, has_body, rest = head.partition(b'Content-Length: ')
    return head + reader.read(int(rest.split()[0]) if has_body else 0)


def without_probes(env, port):
    """Starts a proxy that forwards all requests except probes, and returns its port."""
    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            request = read_request(self.rfile)
            if not request or request.startswith(PROBE):
                return
            with socket.create_connection(('127.0.0.1', port), 30) as server:
                server.sendall(request)
                while piece := server.recv(65536):
                    self.wfile.write(piece)

    proxy = socketserver.TCPServer(('127.0.0.1', 0), Handler)
    threading.Thread(target=proxy.serve_forever, args=(0.02,), daemon=True).start()
    env.closers += [proxy.shutdown, proxy.server_close]
    return proxy.server_address[1]
