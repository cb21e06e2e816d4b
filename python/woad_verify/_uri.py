"""URL normalisation."""

import re
import string

UNRESERVED = string.ascii_letters + string.digits + "-._~"
# str.lower would also map some other characters to ASCII letters.
ASCII_LOWER = str.maketrans(string.ascii_uppercase, string.ascii_lowercase)
DEFAULT_PORTS = {"https": ("443", ""), "http": ("80", "")}


def normalise_encoding(encoding: re.Match[str]) -> str:
    character = chr(int(encoding[1], 16))
    return character if character in UNRESERVED else encoding[0].upper()


def normalise_url(url: str) -> str:
    """Normalises a URL for the comparison with a proof's htu, and drops its query and fragment (RFC 9449 §4.3)."""
    url = re.sub("%([0-9A-Fa-f]{2})", normalise_encoding, re.split("[?#]", url)[0])
    scheme, separator, rest = url.partition("://")
    if not separator:
        return url
    authority, _, path = rest.partition("/")
    origin = f"{scheme}://{authority}".translate(ASCII_LOWER)
    host, _, port = origin.rpartition(":")
    if port in DEFAULT_PORTS.get(scheme.translate(ASCII_LOWER), ()):
        origin = host
    segments: list[str] = []
    for segment in path.split("/"):
        if segment == "..":
            del segments[-1:]
        elif segment != ".":
            segments.append(segment)
    if path.rpartition("/")[2] in {".", ".."}:
        segments.append("")
    return f"{origin}/{'/'.join(segments)}"
