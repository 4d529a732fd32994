"""A thread can decode a type while another one is still building the first decoder of that type."""

import subprocess
import sys

import pytest

pytestmark = pytest.mark.medium

# Evaluating the annotation of `Item` suspends the first thread in the middle of `Order`.
PROGRAM = """
import dataclasses, threading, typing
import msgspec
from themis._codec.json_codec import json_decoder

suspended, resume = threading.Event(), threading.Event()

def suspend():
    if not suspended.is_set():
        suspended.set()
        resume.wait()
    return int

{decorator}
class Item({base}):
    count: "suspend()"

{decorator}
class Order({base}):
    item: Item

def decode():
    print(msgspec.json.encode(json_decoder(Order, None).decode(b'{{"item":{{"count":1}}}}')).decode())

threading.Thread(target=decode).start()
suspended.wait()
try:
    decode()
finally:
    resume.set()
"""


@pytest.mark.parametrize(
    ("decorator", "base"), [("", "msgspec.Struct"), ("", "typing.TypedDict"), ("@dataclasses.dataclass", "object")]
)
def test_two_threads_decode_a_new_type_at_once(decorator, base):
    command = [sys.executable, "-X", "faulthandler", "-c", PROGRAM.format(decorator=decorator, base=base)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert (done.returncode, done.stdout.split()) == (0, ['{"item":{"count":1}}'] * 2), done.stderr
