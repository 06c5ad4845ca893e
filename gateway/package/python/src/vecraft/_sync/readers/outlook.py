"""Outlook messages, with their attachments and the messages within them."""

from __future__ import annotations

from typing import Any

import oxmsg
from oxmsg.properties import Properties

from .document import DEPTH_MAX, Content, Document, blocks, limit, plain
from .html import of_markup
from .mail import attached, headed, unencoded

_ATTACH_METHOD, _BY_VALUE = 0x3705, 1
_RECIPIENT_TYPE = 0x0C15
_RECIPIENTS = {2: "Cc", 3: "Bcc"}
_EMBEDDED_MESSAGE = "__substg1.0_3701000D"


class _Embedded(oxmsg.Message):
    """Its list of properties has a shorter header."""

    @property
    def properties(self) -> Properties:
        return Properties(self._storage, properties_header_offset=24)


def read(content: Content) -> Document:
    return _document(oxmsg.Message.load(content.data), content)


def _document(message: oxmsg.Message, content: Content) -> Document:
    limit("its nesting", content.depth, DEPTH_MAX, "levels")
    date = message.sent_date.isoformat() if message.sent_date else ""
    headers = {"Subject": message.subject, "From": unencoded(message.sender or "")}
    for one in message.recipients:
        kind = _RECIPIENTS.get((one.properties.int_prop_value(_RECIPIENT_TYPE) or 0) & 3, "To")
        headers[kind] = f"{headers.get(kind, '')}, {one.name} <{one.email_address}>".lstrip(", ")
    document = headed(headers | {"Date": date})
    document.fields = {"date": date} if date else {}
    body = plain((message.body or "").replace("\r\n", "\n"))
    texts = [body or of_markup(message.html_body or "").text]
    # A signed message has its body in an attachment.
    if not texts[0].strip() and ".SMIME" not in message.message_class.upper():
        document.warnings.append("it has no body as text or HTML")
    texts += [_attachment(one, content, document.warnings) for one in message.attachments]
    document.text = blocks([document.text, *texts]).replace("\0", "")
    return document


def _attachment(attachment: Any, content: Content, warnings: list[str]) -> str:
    if attachment.properties.int_prop_value(_ATTACH_METHOD) == _BY_VALUE:
        name = attachment.file_name or "attachment"
        return attached(content.inner(name, attachment.file_bytes or b""), warnings)
    for storage in attachment._storage.storages:
        is_message = any(one.name == "__properties_version1.0" for one in storage.streams)
        if storage.name == _EMBEDDED_MESSAGE and is_message:
            document = _document(_Embedded(storage), content.inner("message.msg", b""))
            warnings += document.warnings
            return document.text
    warnings.append("a linked file or an embedded object is not read")
    return ""
