"""Writes one user to users.xlsx and users.ods in the given directory. The end time is a date, not a string."""

import datetime
import sys
from pathlib import Path

from odf.opendocument import OpenDocumentSpreadsheet
from odf.table import Table, TableCell, TableRow
from odf.text import P
from openpyxl import Workbook

HEAD = ["User name", "First name", "Last name", "E-Mail", "Groups", "Ends"]
ZOE = ["zoe", "Zoë", "Müller", "zoe@example.org", "cms"]
ENDS = datetime.date(2040, 3, 14)


def xlsx(path: Path) -> None:
    """With a title, an empty first column and a second sheet."""
    book = Workbook()
    sheet = book.worksheets[0]
    sheet.title = "Users"
    for row in (["Our users"], [], HEAD, [*ZOE, ENDS]):
        sheet.append([None, *row])
    book.create_sheet("Notes").append(["Ask Zoë"])
    book.save(path)


def ods(path: Path) -> None:
    """With empty cells to the end of each row, as LibreOffice writes them."""
    book, table = OpenDocumentSpreadsheet(), Table(name="Users")
    for texts in (HEAD, ZOE):
        row = TableRow()
        for text in texts:
            cell = TableCell(valuetype="string")
            cell.addElement(P(text=text))
            row.addElement(cell)
        if texts is ZOE:
            row.addElement(TableCell(valuetype="date", datevalue=ENDS.isoformat()))
        row.addElement(TableCell(numbercolumnsrepeated=1018))
        table.addElement(row)
    book.spreadsheet.addElement(table)
    book.save(str(path))


if __name__ == "__main__":
    xlsx(Path(sys.argv[1]) / "users.xlsx")
    ods(Path(sys.argv[1]) / "users.ods")
