"""scim2-server behind TLS. Arguments: a folder with server.pem and server.key, then those of scim2-server."""

import ssl
import sys

from scim2_server.testserver import cli

folder = sys.argv.pop(1)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(f"{folder}/server.pem", f"{folder}/server.key")
plain = cli.make_server


def make_server(*arguments: object, **named: object) -> object:
    server = plain(*arguments, **named)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    return server


cli.make_server = make_server
cli.main()
