"""The paths of scopes and requests, compared by their decoded segments (WLCG profile §2.2.1)."""

import re
from dataclasses import dataclass
from urllib.parse import unquote_to_bytes

# A name with this many further layers of percent-encoding is rejected, which bounds the work for one path.
MAX_DECODINGS = 4
SEPARATOR_OR_CONTROL = re.compile(rb"[/\\\x00-\x1f\x7f]|\xc2[\x80-\x9f]")
# Names need not be UTF-8, but lenient decoders read overlong sequences as a dot or a slash.
OVERLONG = re.compile(rb"[\xc0\xc1][\x80-\xbf]|[\xe0\xf0]\x80")


def is_safe_name(name: bytes) -> bool:
    """Whether a decoded name remains one ordinary segment, even if a proxy or storage system decodes it again."""
    for _ in range(MAX_DECODINGS):
        decoded = unquote_to_bytes(name)
        if decoded == name:
            is_dot_segment = name.split(b";")[0] in {b"", b".", b".."}
            return not (is_dot_segment or SEPARATOR_OR_CONTROL.search(name) or OVERLONG.search(name))
        name = decoded
    return False


@dataclass(frozen=True)
class ResourcePath:
    """An absolute path that cannot resolve to a different location than it appears to."""

    segments: list[bytes]
    is_directory: bool

    @classmethod
    def parse(cls, path: str) -> "ResourcePath | None":
        """Parses a path that is written as in a URL."""
        encoded = path.removesuffix("/").encode(errors="surrogatepass")
        segments = [unquote_to_bytes(segment) for segment in encoded.split(b"/")[1:]]
        return cls(segments, path.endswith("/")) if path.startswith("/") and all(map(is_safe_name, segments)) else None

    def contains(self, other: "ResourcePath") -> bool:
        """Whether `other` is this path or is below it. The directory /a/ does not contain the file /a."""
        if other.segments == self.segments:
            return other.is_directory or not self.is_directory
        return other.segments[: len(self.segments)] == self.segments

    def overlaps(self, other: "ResourcePath") -> bool:
        """Whether `other` is this path, is below it or is above it."""
        return all(left == right for left, right in zip(self.segments, other.segments, strict=False))
