"""The code blocks of an application guide, adapted to a test."""

import re
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
# The number of seconds that replace each minute of a guide. Gitea rejects a token that expires within 10 seconds.
SCALED_MINUTE = 3


class Guide:
    def __init__(self, name: str, replacements: dict[str, str]) -> None:
        """Reads a guide, scales durations such as `5m` down, and replaces its hosts, ports and paths."""
        text = (REPOSITORY / f"docs/integrate/applications/{name}.md").read_text()
        text = re.sub(r"\b(\d+)m\b", lambda match: f"{int(match[1]) * SCALED_MINUTE}s", text)
        for old, new in replacements.items():
            assert old in text, f"{name}.md does not contain {old}"
            text = text.replace(old, new)
        self.name, self.text = name, text

    def block(self, containing: str) -> str:
        """Returns the only code block that contains this text."""
        blocks: list[str] = re.findall(r"^```\w*\n(.*?)\n```$", self.text, re.MULTILINE | re.DOTALL)
        blocks = [block for block in blocks if containing in block]
        assert len(blocks) == 1, f"{self.name}.md has {len(blocks)} code blocks with {containing!r}"
        assert not re.search(r"example\.org|0\.0\.0\.0", blocks[0]), f"a host is not on loopback:\n{blocks[0]}"
        return blocks[0]

    def option_values(self, option: str) -> list[str]:
        """Returns every value of a command-line option. Values must be unquoted."""
        return re.findall(rf" {option} (\S+)", self.text)

    @property
    def suspension_seconds(self) -> int:
        """The time in which the guide says that a suspended user loses access. Only its minutes are scaled."""
        match = re.search(r"A suspended user loses access within (\d+) minutes?(?: and (\d+) seconds)?", self.text)
        assert match, f"{self.name}.md does not say when a suspended user loses access"
        return int(match[1]) * SCALED_MINUTE + int(match[2] or 0)
