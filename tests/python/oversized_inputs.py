"""Writes small files that would need gigabytes of memory or minutes to parse, into the given directory."""

import gzip
import sys
import zipfile
from pathlib import Path

MIB = 1 << 20


def write_ods(path: Path) -> None:
    """One cell, repeated 64 million times."""
    cell = '<table:table-cell table:number-columns-repeated="64" office:value-type="float" office:value="1"/>'
    row = f'<table:table-row table:number-rows-repeated="1000000">{cell}</table:table-row>'
    with zipfile.ZipFile(path, "w") as archive:
        archive.writestr("mimetype", "application/vnd.oasis.opendocument.spreadsheet")
        archive.writestr("META-INF/manifest.xml", "<manifest/>")
        archive.writestr("content.xml", f'<table:table table:name="a">{row}</table:table>')


def write_xlsx(path: Path, size_mib: int) -> None:
    """One shared string of this size."""
    with (
        zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive,
        archive.open("xl/sharedStrings.xml", "w") as strings,
    ):
        strings.write(b"<sst><si><t>")
        for _ in range(size_mib):
            strings.write(b"x" * MIB)
        strings.write(b"</t></si></sst>")


def main(directory: Path) -> None:
    write_ods(directory / "repeated.ods")
    write_xlsx(directory / "cell.xlsx", 2)
    write_xlsx(directory / "unpacked.xlsx", 257)
    (directory / "deep.yaml").write_text("groups: " + "[" * 100_000 + "]" * 100_000)
    (directory / "deep.json").write_text("[" * 100_000)
    (directory / "aliases.yaml").write_text(f"- &a {'x' * 100_000}\n" + "- *a\n" * 50_000)
    (directory / "settings.yaml").write_text("a: &a [" + "{b: 1}, " * 100 + "]\nc: [" + "*a, " * 100 + "]")
    (directory / "line.csv").write_text("user_name,title\nkai," + "x" * 2 * MIB)
    with (directory / "endless.csv").open("wb") as endless:
        endless.write(b"user_name\n")
        endless.truncate(1024 * MIB)
    (directory / "line.sql.gz").write_bytes(gzip.compress(b"x" * MIB) * 2048)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
