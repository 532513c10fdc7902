"""Usage: consul-wire.py rpc|gossip ADDRESS < CREDENTIAL

Pings Consul's RPC or gossip port. Exits with 0 if it answers, 1 if not, and 2 for any other error.
"""

import base64
import os
import socket
import ssl
import sys
import traceback

# A type byte, followed by MessagePack.
RPC_PING = b"\x00\x82\xadServiceMethod\xabStatus.Ping\xa3Seq\x01\x80"
GOSSIP_PING = b"\x00\x81\xa5SeqNo\x01"
START_TLS = b"\x03"
ENCRYPTION_VERSION = b"\x01"


def answers_rpc(address, context):
    try:
        connection = socket.create_connection((address, 8300))
        if context:
            connection.sendall(START_TLS)
            connection = context.wrap_socket(connection)
        connection.sendall(RPC_PING)
        return b"Status.Ping" in connection.recv(1024)
    except OSError as error:
        print(error)
        return False


def rpc(address, identity):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    if not identity:
        return answers_rpc(address, None) or answers_rpc(address, context)
    file = os.memfd_create("identity")
    os.write(file, identity.encode())
    context.load_cert_chain(f"/proc/self/fd/{file}")
    return answers_rpc(address, context)


def gossip(address, key):
    from cryptography.hazmat.primitives.ciphers.aead import AESGCM

    packet = GOSSIP_PING
    if key:
        nonce = os.urandom(12)
        sealed = AESGCM(base64.b64decode(key)).encrypt(nonce, packet, None)
        packet = ENCRYPTION_VERSION + nonce + sealed
    try:
        connection = socket.socket(type=socket.SOCK_DGRAM)
        connection.sendto(packet, (address, 8301))
        return bool(connection.recv(1024))
    except OSError as error:
        print(error)
        return False


socket.setdefaulttimeout(2)
try:
    probe = {"rpc": rpc, "gossip": gossip}[sys.argv[1]]
    sys.exit(0 if probe(sys.argv[2], sys.stdin.read().strip()) else 1)
except Exception:
    traceback.print_exc()
    sys.exit(2)
