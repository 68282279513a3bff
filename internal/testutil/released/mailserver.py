"""A mail server for the scripts in this folder. It keeps no mail.

    mailserver.py PORT

It refuses the mailbox "nobody" and each mail with the word UNWANTED for good, and the mailbox "later" for now.
"""
import email
import socketserver
import sys


class Session(socketserver.StreamRequestHandler):
    def reply(self, line):
        self.wfile.write(line.encode() + b"\r\n")

    def read_mail(self):
        """Returns the decoded parts of a mail."""
        self.reply("354 go on")
        lines = []
        for line in self.rfile:
            if line == b".\r\n":
                break
            lines.append(line)
        mail = email.message_from_bytes(b"".join(lines))
        return b"".join(part.get_payload(decode=True) or b"" for part in mail.walk())

    def handle(self):
        self.reply("220 localhost")
        for line in self.rfile:
            command = line[:4].upper()
            if command == b"QUIT":
                self.reply("221 bye")
                return
            if command == b"RCPT" and b"<nobody@" in line:
                self.reply("550 5.1.1 no such mailbox")
            elif command == b"RCPT" and b"<later@" in line:
                self.reply("451 4.2.1 try again later")
            elif command == b"DATA" and b"UNWANTED" in self.read_mail():
                self.reply("554 5.6.0 content refused")
            else:
                self.reply("250 ok")


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("127.0.0.1", int(sys.argv[1])), Session).serve_forever()
