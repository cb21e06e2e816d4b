//! Checks the size of a zipped workbook before it is parsed. A few hundred bytes can describe gigabytes of cells, by
//! compression or by repeating rows and columns, and the parser would allocate them all.

use std::io::{self, BufReader, Cursor, Read};

use quick_xml::events::{BytesStart, Event};
use zip::ZipArchive;

/// The maximum total size of the files in the archive.
const MAX_UNPACKED_BYTES: u64 = 256 << 20;
/// The maximum size of one tag or text. Excel allows 32,767 characters in a cell.
const MAX_TOKEN_BYTES: u64 = 1 << 20;
/// The maximum size of the text in all cells.
const MAX_TEXT_BYTES: u64 = 64 << 20;
/// The maximum number of cells: enough for 100,000 users with 20 columns.
const MAX_CELLS: u64 = 2_000_000;

/// The reason why a workbook is not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum WorkbookError {
    #[error("cannot be read as a workbook; is it damaged or password-protected?")]
    Unreadable,
    #[error("is protected by a password; save it without one")]
    Encrypted,
    #[error("is larger than 256 MiB when unpacked; save its sheet of users as CSV")]
    UnpackedTooLarge,
    #[error("has a cell that is larger than 1 MiB")]
    CellTooLarge,
    #[error("has more than 64 MiB of text; save its sheet of users as CSV")]
    TooMuchText,
    #[error("has more than 2,000,000 cells; delete stray cells, or save its sheet of users as CSV")]
    TooManyCells,
}

/// The totals of all sheets so far, including repetitions.
#[derive(Default)]
pub(super) struct WorkbookSize {
    cells: u64,
    text_bytes: u64,
}

impl WorkbookSize {
    pub(super) fn add(&mut self, cells: u64, text_bytes: u64) -> Result<(), WorkbookError> {
        self.cells = self.cells.saturating_add(cells);
        self.text_bytes = self.text_bytes.saturating_add(text_bytes);
        if self.cells > MAX_CELLS {
            Err(WorkbookError::TooManyCells)
        } else if self.text_bytes > MAX_TEXT_BYTES {
            Err(WorkbookError::TooMuchText)
        } else {
            Ok(())
        }
    }
}

/// The position within a sheet of an ODS file. The parser allocates every cell between the corners of a sheet.
#[derive(Default)]
struct OdsSheetCursor {
    /// The number of rows up to the end of the current one, and how often that row is repeated.
    rows: u64,
    row_repeats: u64,
    /// The number of columns up to the end of the current cell, and how often that cell is repeated.
    columns: u64,
    column_repeats: u64,
    /// The width and the area that the cells with content span.
    width: u64,
    area: u64,
    /// The number of cells that the parser stores while reading rows: all but the empty cells that end a row.
    stored: u64,
}

fn read_count(tag: &BytesStart<'_>, name: &str) -> Option<u64> {
    tag.try_get_attribute(name).ok()??.value.trim().parse().ok()
}

impl OdsSheetCursor {
    fn allocated_cells(&self) -> u64 {
        self.area.max(self.stored)
    }

    /// Returns how many copies of the current cell there are.
    fn copies(&self) -> u64 {
        self.row_repeats.max(1).saturating_mul(self.column_repeats.max(1))
    }

    fn start_row(&mut self, tag: &BytesStart<'_>) {
        self.row_repeats = read_count(tag, "table:number-rows-repeated").unwrap_or(1);
        self.rows = self.rows.saturating_add(self.row_repeats);
        self.columns = 0;
        self.column_repeats = 0;
    }

    /// Moves to the next cell, and returns the size of the values in its attributes.
    fn start_cell(&mut self, tag: &BytesStart<'_>) -> u64 {
        self.stored = self.stored.saturating_add(self.column_repeats);
        self.column_repeats = read_count(tag, "table:number-columns-repeated").unwrap_or(1);
        self.columns = self.columns.saturating_add(self.column_repeats);
        let mut content_bytes = None;
        for attribute in tag.attributes().with_checks(false).flatten() {
            let name = attribute.key.as_ref();
            if name.ends_with(":value-type") {
                content_bytes.get_or_insert(0);
            } else if name.starts_with("office:") || name == "table:formula" {
                *content_bytes.get_or_insert(0) += attribute.value.len() as u64;
            }
        }
        if content_bytes.is_some() {
            self.width = self.width.max(self.columns);
            self.area = self.width.saturating_mul(self.rows.max(1));
        }
        content_bytes.unwrap_or(0)
    }
}

/// Replaces each byte that is not ASCII with `_`, which changes neither markup nor sizes. The XML parser only reads
/// UTF-8, but Excel stores some parts that are not imported, such as queries, in UTF-16.
struct AsciiReader<R>(R);

impl<R: Read> Read for AsciiReader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.0.read(buffer)?;
        for byte in buffer.iter_mut().take(length).filter(|byte| !byte.is_ascii()) {
            *byte = b'_';
        }
        Ok(length)
    }
}

/// Adds one XML file of the archive to the totals. The tags of ODS and of XLSX have different names.
fn measure_xml(file: impl Read, size: &mut WorkbookSize) -> Result<(), WorkbookError> {
    let mut reader = quick_xml::Reader::from_reader(BufReader::new(AsciiReader(file)).take(0));
    reader.config_mut().check_end_names = false;
    let mut sheet = OdsSheetCursor::default();
    let mut buffer = Vec::new();
    loop {
        buffer.clear();
        reader.get_mut().set_limit(MAX_TOKEN_BYTES);
        let event = reader.read_event_into(&mut buffer);
        if reader.get_ref().limit() == 0 {
            return Err(WorkbookError::CellTooLarge);
        }
        let allocated = sheet.allocated_cells();
        let (cells, text_bytes) = match event.map_err(|_| WorkbookError::Unreadable)? {
            Event::Eof => return Ok(()),
            Event::Start(tag) | Event::Empty(tag) => match (tag.name().as_ref(), tag.local_name().as_ref()) {
                ("table:table-row", _) => {
                    sheet.start_row(&tag);
                    (0, 0)
                }
                ("table:table-cell" | "table:covered-table-cell", _) => (0, sheet.start_cell(&tag)),
                ("text:s", _) => (0, read_count(&tag, "text:c").unwrap_or(1)),
                // The parser reserves memory for as many shared strings as the file announces.
                (_, "sst") if read_count(&tag, "uniqueCount") > Some(MAX_CELLS) => (u64::MAX, 0),
                (_, "si") => (1, 0),
                _ => (0, 0),
            },
            Event::End(tag) if tag.name().as_ref() == "table:table" => {
                sheet = OdsSheetCursor::default();
                (0, 0)
            }
            Event::End(tag) if tag.name().as_ref() == "table:table-row" => {
                sheet.row_repeats = 0;
                sheet.column_repeats = 0;
                (0, 0)
            }
            // Line breaks between the tags of an indented file are not content.
            Event::Text(text) if text.starts_with('\n') && text.trim_ascii().is_empty() => (0, 0),
            Event::Text(text) => (0, text.len() as u64),
            Event::CData(text) => (0, text.len() as u64),
            Event::GeneralRef(_) => (0, 1),
            _ => (0, 0),
        };
        let new_cells = sheet.allocated_cells().saturating_sub(allocated);
        size.add(cells.saturating_add(new_cells), text_bytes.saturating_mul(sheet.copies()))?;
    }
}

/// Checks an XLSX, XLSB or ODS file.
pub(super) fn check_archive(bytes: &[u8]) -> Result<(), WorkbookError> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(|_| WorkbookError::Unreadable)?;
    let mut size = WorkbookSize::default();
    let mut remaining = MAX_UNPACKED_BYTES;
    for index in 0..archive.len() {
        let file = archive.by_index(index).map_err(|_| WorkbookError::Unreadable)?;
        if file.size() > remaining {
            return Err(WorkbookError::UnpackedTooLarge);
        }
        let is_xml = file.name().is_ok_and(|name| name.to_ascii_lowercase().ends_with(".xml"));
        // The size that the archive states may be false.
        let mut file = file.take(remaining + 1);
        let measured = if is_xml {
            measure_xml(&mut file, &mut size)
        } else {
            io::copy(&mut file, &mut io::sink()).map(drop).map_err(|_| WorkbookError::Unreadable)
        };
        remaining = file.limit().checked_sub(1).ok_or(WorkbookError::UnpackedTooLarge)?;
        measured?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn measure(xml: &str) -> Result<(u64, u64), WorkbookError> {
        let mut size = WorkbookSize::default();
        measure_xml(xml.as_bytes(), &mut size).map(|()| (size.cells, size.text_bytes))
    }

    fn row(repeats: u64, cells: &str) -> String {
        format!(r#"<table:table-row table:number-rows-repeated="{repeats}">{cells}</table:table-row>"#)
    }

    fn cell(repeats: u64, content: &str) -> String {
        let kind = if content.is_empty() { "" } else { r#"office:value-type="string""# };
        format!(r#"<table:table-cell {kind} table:number-columns-repeated="{repeats}">{content}</table:table-cell>"#)
    }

    #[test]
    fn empty_cells_that_fill_a_sheet_are_free() {
        let sheet = row(2, &(cell(3, "abc") + &cell(16_381, ""))) + &row(1_048_574, &cell(16_384, ""));
        assert_eq!(measure(&sheet), Ok((6, 18)));
        assert_eq!(measure(&format!("<table:table>{sheet}</table:table>").repeat(2)), Ok((12, 36)));
    }

    #[test]
    fn parts_that_are_not_in_utf_8_are_measured() {
        let query: Vec<u8> = "\u{feff}<query>Zoë</query>".encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(measure_xml(query.as_slice(), &mut WorkbookSize::default()), Ok(()));
        let sheet = [b"\xff\xfe", row(1_048_575, &cell(64, "a")).as_bytes()].concat();
        assert_eq!(measure_xml(sheet.as_slice(), &mut WorkbookSize::default()), Err(WorkbookError::TooManyCells));
    }

    #[test]
    fn names_that_are_not_ascii_do_not_hide_content() {
        assert_eq!(measure("<Überschrift>abc</Überschrift>"), Ok((0, 3)));
        let sheet = format!("<é/>{}<?x?>", row(1_048_575, &cell(64, "a")));
        assert_eq!(measure(&sheet), Err(WorkbookError::TooManyCells));
    }

    #[test]
    fn each_way_of_expanding_is_limited() {
        let stray_cell = row(1, &cell(3, "a")) + &row(1_000_000, &cell(1, "")) + &row(1, &cell(1, "a"));
        for (xml, error) in [
            (row(1_048_575, &cell(64, "a")), WorkbookError::TooManyCells),
            (stray_cell, WorkbookError::TooManyCells),
            (row(1, &(cell(16_000, "") + &cell(1, ""))).repeat(200), WorkbookError::TooManyCells),
            (r#"<sst uniqueCount="99999999999"/>"#.to_owned(), WorkbookError::TooManyCells),
            (row(1_000_000, &cell(1, &"a".repeat(100))), WorkbookError::TooMuchText),
            (row(1, &cell(1, r#"<text:s text:c="2000000000"/>"#)), WorkbookError::TooMuchText),
            (format!("<t>{}</t>", "a".repeat(1 << 20)), WorkbookError::CellTooLarge),
        ] {
            assert_eq!(measure(&xml), Err(error), "{xml:.200}");
        }
    }
}
