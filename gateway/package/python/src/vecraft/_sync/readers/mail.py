"""Mail and mailboxes, with their attachments."""

from __future__ import annotations

import email.policy
import mimetypes
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from email.message import Message
from email.utils import parsedate_to_datetime

from . import read as read_any
from .decoding import decoded
from .document import Content, Document, LimitError, blocks, heading, plain
from .html import of_markup

_HEADERS = ("Subject", "From", "To", "Cc", "Date")
#: Mail programs name a character set, and use a larger one.
_LARGER = {
    "iso-8859-1": "cp1252",
    "gb2312": "gb18030",
    "ks_c_5601-1987": "cp949",
    "shift_jis": "cp932",
}


def read(content: Content) -> Document:
    data = content.data
    if data.startswith(b"\xef\xbb\xbf") or 0 in data[:4]:
        data = decoded(data, None)[0].encode()
    message = email.message_from_bytes(data.lstrip(), policy=email.policy.default)
    document = headed({name: _header(message, name) for name in _HEADERS})
    with suppress(ValueError):
        document.fields["date"] = parsedate_to_datetime(_header(message, "Date")).isoformat()
    document.text = blocks([document.text, *_parts(message, content, document.warnings)])
    return document


def apple(content: Content) -> Document:
    """The message stands between a line with its length and a list of properties."""
    length, _, rest = content.data.partition(b"\n")
    return read(content._replace(data=rest[: int(length)]) if length.strip().isdigit() else content)


def _header(message: Message, name: str) -> str:
    return unencoded(
        ", ".join(text for key, text in message.raw_items() if key.lower() == name.lower())
    )


def unencoded(header: str) -> str:
    """Parsed as a subject, since the parsers of addresses and dates drop what is malformed."""
    return str(email.policy.default.header_fetch_parse("Subject", header))


def headed(headers: Mapping[str, str]) -> Document:
    lines = "\n".join(
        f"{name}: {text}" for name, text in headers.items() if text and name != "Subject"
    )
    return Document(blocks([heading(headers["Subject"]), lines]), headers["Subject"])


def _parts(part: Message, content: Content, warnings: list[str]) -> Iterator[str]:
    kind, name, payload = part.get_content_type(), part.get_filename(), part.get_payload()
    inner = (
        [one for one in payload if isinstance(one, Message)] if isinstance(payload, list) else []
    )
    data = part.get_payload(decode=True)
    if kind in ("multipart/encrypted", "application/pkcs7-mime", "application/x-pkcs7-mime"):
        warnings.append("its encrypted content is not read")
    elif kind == "message/rfc822":
        yield from (
            attached(content.inner("message.eml", one.as_bytes()), warnings) for one in inner
        )
    elif kind == "multipart/alternative":
        # Programs show the last one, and a calendar entry only beside it.
        shown = sorted(inner[::-1], key=lambda one: one.get_content_type() == "text/calendar")
        yield next(filter(None, (blocks(_parts(one, content, warnings)) for one in shown)), "")
    elif not isinstance(data, bytes):
        for one in inner:
            yield from _parts(one, content, warnings)
    elif kind.startswith(("text/", "multipart/")) and kind != "text/css" and not name:
        yield _body(part, data, content, warnings)
    elif not kind.endswith(("signature", "/css")) and (
        not kind.startswith("image/") or part.get_content_disposition() == "attachment"
    ):
        name = name or "attachment" + (mimetypes.guess_extension(kind) or "")
        yield attached(content.inner(name, data, part.get_content_charset()), warnings)


def _body(part: Message, data: bytes, content: Content, warnings: list[str]) -> str:
    charset = part.get_content_charset("utf-8")
    try:
        text = data.decode(_LARGER.get(charset, charset)).replace("\r\n", "\n")
    except (LookupError, UnicodeError):
        text, warning = decoded(data, content.encoding)
        warnings += [warning] if warning else []
    if str(part.get_param("delsp")).lower() == "yes":
        text = text.replace(" \n", "")
    return of_markup(text).text if part.get_content_subtype() == "html" else plain(text)


def attached(content: Content, warnings: list[str], dates: list[str] | None = None) -> str:
    """The text of a file under its name. A message of a mailbox has none, and adds its date."""
    text = ""
    try:
        document = read_any(content)
        warnings += [f"{content.name}: {warning}" for warning in document.warnings]
        text = document.text.replace("\f", "\n")
        text = text if document.is_markdown else plain(text)
        if dates is not None and "date" in document.fields:
            dates.append(document.fields["date"])
    except LimitError:
        raise
    except ValueError as error:
        warnings.append(f"{content.name} in it is not read: {error}")
    return blocks([heading(content.name, 2) if dates is None else "", text])


def mailbox(content: Content) -> Document:
    messages = re.split(rb"(?m)^From .*\n(?=[\w-]+:)", content.data)
    warnings: list[str] = []
    dates: list[str] = []
    text = blocks(
        attached(
            content.inner(f"{number}.eml", re.sub(rb"(?m)^>(?=>*From )", b"", data)),
            warnings,
            dates,
        )
        for number, data in enumerate(messages)
    )
    # The subject of its first message is not its title.
    return Document(text, content.name, warnings, {"date": dates} if dates else {})
