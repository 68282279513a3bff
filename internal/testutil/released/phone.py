"""A SIP device for the scripts in this folder. It signs in to the demo pool on this machine, and does one thing.

    phone.py USER receive TEXT    acknowledge instant messages, up to the first that contains TEXT
    phone.py USER settings        add a contact, publish and remove a setting, and read the invitations
"""
import socket
import sys

user, action = f"sip:{sys.argv[1]}@contoso.test", sys.argv[2]
connection = socket.create_connection(("127.0.0.1", 15010), timeout=60)
incoming = connection.makefile("rb")
own_address = "%s:%d" % connection.getsockname()
sequence = 0


def send(lines, body=""):
    connection.sendall("\r\n".join([*lines, f"Content-Length: {len(body.encode())}", "", body]).encode())


def values(head, name):
    return [line.partition(":")[2].strip() for line in head if line.lower().startswith(name.lower() + ":")]


def receive():
    """Returns the lines of the head and the body of the next message. A request is answered with 200."""
    head = []
    while line := incoming.readline().decode().rstrip("\r\n"):
        head.append(line)
    body = incoming.read(int(values(head, "Content-Length")[0])).decode()
    if not head[0].startswith("SIP/2.0"):
        copied = ("Via", "From", "To", "Call-ID", "CSeq")
        send(["SIP/2.0 200 OK", *(f"{name}: {value}" for name in copied for value in values(head, name))])
    return head, body


def write_request(method, uri, to, call, content_type, body, number):
    lines = [f"{method} {uri} SIP/2.0", f"Via: SIP/2.0/TCP {own_address};branch=z9hG4bK{method}{number}",
             f"From: <{user}>;tag=1;epid=phone", f"To: {to}", f"Call-ID: {call}-{own_address}",
             f"CSeq: {number} {method}", f"Contact: <sip:{own_address};transport=tcp>", "Max-Forwards: 70"]
    send(lines + ([f"Content-Type: {content_type}"] if content_type else []), body)


def request(method, uri=user, to=f"<{user}>", call=None, content_type="", body=""):
    """Returns the head of the final answer, which must be 200."""
    global sequence
    sequence += 1
    write_request(method, uri, to, call or sequence, content_type, body, sequence)
    while True:
        head, _ = receive()
        if head[0].startswith("SIP/2.0 200"):
            return head
        if head[0].startswith("SIP/2.0") and not head[0].startswith("SIP/2.0 1"):
            sys.exit("\n".join(head))


def await_request_with(text):
    while text not in receive()[1]:
        pass


def publish(attributes, content):
    publication = f'<publication categoryName="roomSetting" instance="1" container="2" {attributes}>{content}'
    request("SERVICE", content_type="application/msrtc-category-publish+xml",
            body=f"<publish><publications>{publication}</publication></publications></publish>")


def read_invitations():
    pool = "sip:parley@contoso.test"
    offer = "v=0\r\no=- 0 0 IN IP4 127.0.0.1\r\ns=session\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=message 5060 sip null\r\n"
    to = values(request("INVITE", pool, f"<{pool}>", "chat", "application/sdp", offer), "To")[0]
    write_request("ACK", pool, to, "chat", "", "", sequence)
    request("INFO", pool, to, "chat", "text/plain",
            '<xccos ver="1" envid="1" xmlns="urn:parlano:xml:ns:xccos"><cmd id="cmd:getinv" seqid="1">'
            '<data><inv inviteId="1000000" domain="contoso.test"/></data></cmd></xccos>')


request("REGISTER", "sip:contoso.test")
print("signed in", flush=True)
if action == "receive":
    await_request_with(sys.argv[3])
else:
    request("SERVICE", content_type="application/SOAP+xml",
            body="<Envelope><Body><setContact><URI>sip:bob@contoso.test</URI></setContact></Body></Envelope>")
    publish('version="0" expireType="static"', "<note>a setting</note>")
    publish('version="1" expireType="static" expires="0"', "")
    read_invitations()
request("REGISTER", "sip:contoso.test")  # its answer shows that the node has read all before it
