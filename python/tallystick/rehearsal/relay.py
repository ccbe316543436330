"""The broker adapter process for the mock broker. It copies its standard streams to and from the socket of adapter.py."""

import os
import select
import socket
import sys


def relay(path: str) -> None:
    with socket.socket(socket.AF_UNIX) as server:
        os.chdir(os.path.dirname(path))  # the whole path may be too long for an address
        server.connect(os.path.basename(path))
        while True:
            for source in select.select([0, server.fileno()], [], [])[0]:
                data = os.read(source, 1 << 16)
                if not data:
                    return
                if source == 0:
                    server.sendall(data)
                else:
                    sys.stdout.buffer.write(data)
                    sys.stdout.buffer.flush()


if __name__ == "__main__":
    relay(sys.argv[1])
