"""Reads RSMF files with Python's own parsers, and checks them against Relativity's schema and its stated rules.

usage: check_rsmf.py SCHEMA FILE...
"""
import datetime
import email
import email.policy
import io
import json
import sys
import zipfile

import jsonschema


def check(path, validator):
    with open(path, "rb") as file:
        raw = file.read()
    assert max(map(len, raw.split(b"\r\n"))) <= 998, "a line is too long for RFC 5322"
    mail = email.message_from_bytes(raw, policy=email.policy.strict)
    assert mail["From"].addresses and mail.get_body().get_content()
    [attached] = mail.iter_attachments()
    assert attached.get_filename() == "rsmf.zip"
    archive = zipfile.ZipFile(io.BytesIO(attached.get_content()))
    assert archive.testzip() is None
    manifest = json.loads(archive.read("rsmf_manifest.json"))
    validator.validate(manifest)

    # The schema states these rules only in its descriptions.
    events, [conversation] = manifest["events"], manifest["conversations"]
    people = [participant["id"] for participant in manifest["participants"]]
    ids = [event["id"] for event in events if "id" in event]
    files = [file for event in events for file in event.get("attachments", [])]
    assert len(set(people)) == len(people) and len(set(ids)) == len(ids)
    assert set(conversation["participants"]) <= set(people) and conversation.get("custodian", people[0]) in people
    for event in events:
        named = [edit["participant"] for edit in event.get("edits", [])]
        named += [who for reaction in event.get("reactions", []) for who in reaction["participants"]]
        assert set(named + [event.get("participant", people[0])]) <= set(people)
        assert event["conversation"] == conversation["id"]
        assert "parent" not in event or event["parent"] in ids and event["parent"] != event["id"]
    assert archive.namelist() == ["rsmf_manifest.json"] + [file["id"] for file in files]
    assert all(archive.getinfo(file["id"]).file_size == file["size"] for file in files)
    assert mail["X-RSMF-Version"] == manifest["version"]
    assert int(mail["X-RSMF-EventCount"]) == len(events) and int(mail["X-RSMF-AttachmentCount"]) == len(files)
    times = [event["timestamp"] for event in events]
    assert times == sorted(times, key=datetime.datetime.fromisoformat)
    assert mail["X-RSMF-BeginDate"] == times[0] and mail["X-RSMF-EndDate"] == times[-1]


def main():
    formats = jsonschema.FormatChecker()  # without a further package, it skips date-time
    formats.checks("date-time", ValueError)(lambda text: datetime.datetime.strptime(text, "%Y-%m-%dT%H:%M:%S.%f%z"))
    with open(sys.argv[1], encoding="utf-8-sig") as file:
        validator = jsonschema.Draft7Validator(json.load(file), format_checker=formats)
    broken = {"version": "2.0.0", "participants": [], "conversations": [], "events": [{"type": "chat"}]}
    assert not validator.is_valid(broken), "this is not the schema of RSMF"
    for path in sys.argv[2:]:
        print(path, flush=True)
        check(path, validator)


main()
