"""Keeps the secrets that botocore handles for us out of logs and messages."""

from __future__ import annotations

import logging
from contextlib import suppress
from contextvars import ContextVar
from typing import Any
from urllib.parse import urlsplit

_PACKAGES = ("botocore", "urllib3")

# Other errors can quote a reply, a command's output or a setting. That includes
# ProxyConnectionError, since mask_proxy_url() in botocore/httpsession.py misses some passwords.
_HARMLESS_ERRORS = (
    "ConnectTimeoutError",
    "EndpointConnectionError",
    "FileNotFoundError",
    "ImportError",
    "InvalidConfigError",
    "MissingDependencyException",
    "PermissionError",
    "SSLError",
)

# A warning of these loggers is the only sign that an early renewal has failed.
_RENEWAL_LOGGERS = ("botocore.credentials", "botocore.tokens")

_silence: ContextVar[BotocoreSilence | None] = ContextVar("ddblock_silence", default=None)


def _name_of_cause(record: logging.LogRecord) -> str:
    """Returns the name of the error that a warning is about, or "".

    botocore/credentials.py passes that error as exc_info in some warnings, and as an argument in
    others.
    """
    for part in (*(record.exc_info or ()), *(record.args or ())):
        if isinstance(part, BaseException):
            with suppress(Exception):  # However odd the error is, botocore must carry on.
                return error_name(part)
    return ""


def _filter(record: logging.LogRecord) -> bool:
    silence = _silence.get()
    if silence is None or silence.has_ended:
        return True
    if record.levelno >= logging.WARNING:
        silence.warned[record.name] = _name_of_cause(record) or silence.warned.get(record.name, "")
    return False


class BotocoreSilence:
    """Drops what botocore logs on this thread, since even its warnings quote whole replies.

    Unless the block raises, a warning that only names the error replaces those about credentials.

    Import botocore first. Each of its loggers needs the filter, because they inherit none:
    https://docs.python.org/3/library/logging.html#filter-objects

    This is a class because @contextmanager assigns to an exception, which a frozen one refuses.
    """

    def __init__(self) -> None:
        # This maps each logger whose warnings were dropped to the name of their error, or to "".
        self.warned: dict[str, str] = {}
        self.has_ended = False  # A task that the block starts keeps its copy of the variable.

    def __enter__(self) -> None:
        for name, logger in logging.root.manager.loggerDict.copy().items():
            if is_of_botocore(name) and hasattr(logger, "addFilter"):
                logger.addFilter(_filter)  # A second call adds nothing.
        self._before = _silence.set(self)

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        self.has_ended = True
        _silence.reset(self._before)
        if kind is not None:
            return
        for name in _RENEWAL_LOGGERS:
            if (cause := self.warned.get(name)) is not None:
                logging.getLogger(name).warning(
                    "A renewal of credentials may have failed. "
                    "ddblock hides botocore's warning, since it could show a secret.%s",
                    f" The error was {cause}." if cause else "",
                )


def is_of_botocore(module: str) -> bool:
    return module.partition(".")[0] in _PACKAGES


def first_line(text: str) -> str:
    """Cuts an error's text at its first line break, since it may quote a setting of the profile.

    A line that is indented by mistake continues the setting above it, and may hold a secret:
    https://docs.python.org/3/library/configparser.html#supported-ini-file-structure
    """
    first, _, rest = text.partition("\n")
    return f"{first}... (cut at a line break, which a secret could follow)" if rest else first


def harmless_text(error: BaseException, *more_kinds: str) -> str:
    """Returns the error's text, or "" if that might have a secret."""
    if not any(kind.__name__ in _HARMLESS_ERRORS + more_kinds for kind in type(error).__mro__):
        return ""
    if isinstance(error, OSError) and error.filename:  # str() would double a path's backslashes.
        return first_line(f"{error.strerror}: {error.filename}")
    # The URL of a container's service can have a secret in its login, path or query.
    if url := getattr(error, "kwargs", {}).get("endpoint_url"):
        host = urlsplit(url.partition("\n")[0]).netloc.rpartition("@")[2]
        return first_line(str(error).replace(url, host))
    return first_line(str(error))


def error_code(reply: Any) -> str:
    """Returns AWS's name for the error in a parsed reply, or ""."""
    code = reply.get("Error", {}).get("Code") if isinstance(reply, dict) else None
    return code if isinstance(code, str) and code.isalpha() else ""


def error_name(error: BaseException) -> str:
    return error_code(getattr(error, "response", None)) or type(error).__name__
