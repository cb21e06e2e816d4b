//! Checks the size of an XLS workbook before it is parsed ([MS-XLS] §2.4). The parser allocates every cell between the
//! corners of a sheet, and a copy of a shared string for each cell that uses it.
//!
//! [MS-XLS]: https://learn.microsoft.com/openspecs/office_file_formats/ms-xls

use std::io::{Cursor, Read as _, Write as _};

use zeroize::Zeroizing;

use super::workbook_limits::{WorkbookError, WorkbookSize};

const END_OF_SHEET: u64 = 0x000A;
const CONTINUE: u64 = 0x003C;
const ENCRYPTION: u64 = 0x002F;
const CODE_PAGE: u64 = 0x0042;
const SHEET: u64 = 0x0085;
const SHARED_STRINGS: u64 = 0x00FC;
const SHARED_STRING_CELL: u64 = 0x00FD;
const DIMENSIONS: u64 = 0x0200;
const START_OF_SHEET: u64 = 0x0809;
const NUMBER_RUN: u64 = 0x00BD;
/// The other records that begin with the row and column of a cell that has content.
const OTHER_CELLS: [u64; 6] = [0x0006, 0x00D6, 0x0203, 0x0204, 0x0205, 0x027E];

/// Enough records for a thousand sheets.
const MAX_OUTLINE_RECORDS: usize = 1024;

/// The size of a whole sheet in this format.
const MAX_SHEET_CELLS: u64 = 65_536 * 256;

/// Reads a little-endian number. Missing bytes count as zero.
fn read_number(data: &[u8], offset: usize, length: usize) -> u64 {
    data.iter().skip(offset).take(length).rev().fold(0, |number, byte| number << 8 | u64::from(*byte))
}

fn to_usize(number: u64) -> usize {
    usize::try_from(number).unwrap_or(usize::MAX)
}

/// Iterates over the type and the data of each record.
fn iter_all_records(mut stream: &[u8]) -> impl Iterator<Item = (u64, &[u8])> {
    std::iter::from_fn(move || {
        let (header, rest) = stream.split_at_checked(4)?;
        let (data, rest) = rest.split_at_checked(to_usize(read_number(header, 2, 2)))?;
        stream = rest;
        Some((read_number(header, 0, 2), data))
    })
}

/// Iterates over the records that describe the whole workbook, which come first.
fn iter_global_records(stream: &[u8]) -> impl Iterator<Item = (u64, &[u8])> {
    iter_all_records(stream).take_while(|(kind, _)| *kind != END_OF_SHEET)
}

/// Iterates over the records of a sheet. An embedded chart has its own start and end, after which the sheet continues.
fn iter_sheet_records(sheet: &[u8]) -> impl Iterator<Item = (u64, &[u8])> {
    let mut depth = 0_usize;
    iter_all_records(sheet).take_while(move |(kind, _)| {
        match *kind {
            START_OF_SHEET => depth += 1,
            END_OF_SHEET if depth <= 1 => return false,
            END_OF_SHEET => depth -= 1,
            _ => {}
        }
        true
    })
}

/// Returns the number of characters of each shared string. A string may continue in the next record, which then begins
/// with the width of its characters.
fn measure_strings<'a>(first: &'a [u8], mut continuations: impl Iterator<Item = &'a [u8]>) -> Option<Vec<u64>> {
    let mut lengths = Vec::new();
    let mut data = first.get(8..)?;
    loop {
        while data.is_empty() {
            let Some(next) = continuations.next() else { return Some(lengths) };
            data = next;
        }
        let mut characters = to_usize(read_number(data, 0, 2));
        lengths.push(characters as u64);
        let mut flags = read_number(data, 2, 1);
        let runs_field = if flags & 8 == 0 { 0 } else { 2 };
        let extension_field = if flags & 4 == 0 { 0 } else { 4 };
        let mut trailer =
            to_usize(4 * read_number(data, 3, runs_field) + read_number(data, 3 + runs_field, extension_field));
        data = data.get(3 + runs_field + extension_field..)?;
        loop {
            let width = if flags & 1 == 0 { 1 } else { 2 };
            let available = characters.min(data.len() / width);
            characters -= available;
            data = data.get(available * width..)?;
            if characters == 0 {
                break;
            }
            data = continuations.next()?;
            flags = read_number(data, 0, 1);
            data = data.get(1..)?;
        }
        while trailer > data.len() {
            trailer -= data.len();
            data = continuations.next()?;
        }
        data = data.get(trailer..)?;
    }
}

/// Returns the area that a dimensions record declares. It includes cells that only have a format, for which the parser
/// reserves memory without using it. Before Excel 97, the record's two row numbers have two bytes instead of four.
fn count_declared_cells(data: &[u8]) -> u64 {
    let row_bytes = if data.len() < 14 { 2 } else { 4 };
    let (row_end, column_end) = (read_number(data, row_bytes, row_bytes), read_number(data, 2 * row_bytes + 2, 2));
    row_end * column_end
}

fn measure_sheet(sheet: &[u8], strings: &[u64], size: &mut WorkbookSize) -> Result<(), WorkbookError> {
    let (mut rows, mut columns, mut records, mut allocated) = (0, 0, 0, 0);
    for (kind, data) in iter_sheet_records(sheet) {
        let (row, column) = (read_number(data, 0, 2), read_number(data, 2, 2));
        let (row_end, column_end) = match kind {
            DIMENSIONS if count_declared_cells(data) > MAX_SHEET_CELLS => return Err(WorkbookError::TooManyCells),
            // The record ends with its last column.
            NUMBER_RUN => (row + 1, read_number(data, data.len().saturating_sub(2), 2) + 1),
            _ if kind == SHARED_STRING_CELL || OTHER_CELLS.contains(&kind) => (row + 1, column + 1),
            _ => (0, 0),
        };
        (rows, columns, records) = (row_end.max(rows), column_end.max(columns), records + 1);
        let string_index = to_usize(read_number(data, 6, 4));
        let shared = strings.get(string_index).filter(|_| kind == SHARED_STRING_CELL);
        let cells: u64 = (rows * columns).max(records);
        size.add(cells - allocated, shared.copied().unwrap_or(data.len() as u64))?;
        allocated = cells;
    }
    Ok(())
}

fn check_stream(stream: &[u8]) -> Result<(), WorkbookError> {
    let mut from_strings = iter_global_records(stream).skip_while(|(kind, _)| *kind != SHARED_STRINGS);
    let strings = from_strings.next().map_or(Some(Vec::new()), |(_, first)| {
        measure_strings(first, from_strings.take_while(|(kind, _)| *kind == CONTINUE).map(|(_, data)| data))
    });
    let strings = strings.ok_or(WorkbookError::Unreadable)?;
    WorkbookSize::default().add(strings.len() as u64, 0)?;
    let mut size = WorkbookSize::default();
    for (_, data) in iter_global_records(stream).filter(|(kind, _)| *kind == SHEET) {
        let sheet = stream.get(to_usize(read_number(data, 0, 4))..).ok_or(WorkbookError::Unreadable)?;
        measure_sheet(sheet, &strings, &mut size)?;
    }
    Ok(())
}

/// Empties the sheets that are not needed, by pointing them at the record that ends the global ones.
fn empty_sheets(stream: &mut [u8], is_needed: impl Fn(usize) -> bool) -> Option<()> {
    let mut end = 0;
    let mut pointers = Vec::new();
    for (kind, data) in iter_global_records(stream) {
        pointers.extend((kind == SHEET).then_some(end + 4));
        end += 4 + data.len();
    }
    for (_, pointer) in pointers.into_iter().enumerate().filter(|(index, _)| !is_needed(*index)) {
        stream.get_mut(pointer..pointer + 4)?.copy_from_slice(&u32::try_from(end).ok()?.to_le_bytes());
    }
    Some(())
}

fn to_file(stream: &[u8]) -> Result<Zeroizing<Vec<u8>>, WorkbookError> {
    let mut bytes = Zeroizing::new(Vec::with_capacity(stream.len() + stream.len() / 64 + 8192));
    let mut write = || {
        let mut file = cfb::CompoundFile::create_with_version(cfb::Version::V3, Cursor::new(&mut *bytes))?;
        let mut content = file.create_stream("Workbook")?;
        content.write_all(stream)?;
        content.flush()
    };
    write().map_err(|_| WorkbookError::Unreadable)?;
    Ok(bytes)
}

/// The records of an XLS file. The parser reads all sheets when it opens a file, so it is given reduced copies.
pub(super) struct XlsRecords(Zeroizing<Vec<u8>>);

impl XlsRecords {
    pub(super) fn read(bytes: &[u8]) -> Result<Self, WorkbookError> {
        let mut file = cfb::CompoundFile::open(Cursor::new(bytes)).map_err(|_| WorkbookError::Unreadable)?;
        // Excel 95 uses the second name.
        let name = if file.is_stream("Workbook") { "Workbook" } else { "Book" };
        let mut stream = Zeroizing::new(Vec::with_capacity(bytes.len()));
        let read = file.open_stream(name).and_then(|content| content.take(bytes.len() as u64).read_to_end(&mut stream));
        read.map_err(|_| WorkbookError::Unreadable)?;
        if iter_global_records(&stream).any(|(kind, _)| kind == ENCRYPTION) {
            return Err(WorkbookError::Encrypted);
        }
        Ok(Self(stream))
    }

    /// Builds a file that has only the names and the visibility of the sheets.
    pub(super) fn to_outline(&self) -> Result<Zeroizing<Vec<u8>>, WorkbookError> {
        let kept = iter_global_records(&self.0).filter(|(kind, _)| [START_OF_SHEET, CODE_PAGE, SHEET].contains(kind));
        let mut stream = Vec::new();
        for (kind, data) in kept.take(MAX_OUTLINE_RECORDS).chain([(END_OF_SHEET, &[][..])]) {
            stream.extend([kind, data.len() as u64].iter().flat_map(|field| field.to_le_bytes().into_iter().take(2)));
            stream.extend(data);
        }
        empty_sheets(&mut stream, |_| false).ok_or(WorkbookError::Unreadable)?;
        to_file(&stream)
    }

    /// Checks the needed sheets, and builds a file in which all others are empty.
    pub(super) fn into_file(mut self, is_needed: impl Fn(usize) -> bool) -> Result<Zeroizing<Vec<u8>>, WorkbookError> {
        empty_sheets(&mut self.0, is_needed).ok_or(WorkbookError::Unreadable)?;
        check_stream(&self.0)?;
        to_file(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(kind: u64, data: &[u8]) -> Vec<u8> {
        [&kind.to_le_bytes()[..2], &data.len().to_le_bytes()[..2], data].concat()
    }

    /// Builds a workbook whose only shared string has 16,000 characters, in two records.
    fn workbook(sheet: &[u8]) -> Vec<u8> {
        let first = record(SHARED_STRINGS, &[&[0; 8][..], &[0x80, 0x3E, 0], &[b'x'; 8000]].concat());
        let strings =
            [first, record(CONTINUE, &[&[0][..], &[b'x'; 8000]].concat()), record(END_OF_SHEET, &[])].concat();
        [&record(SHEET, &(8 + strings.len()).to_le_bytes()[..4])[..], &strings, sheet].concat()
    }

    #[test]
    fn distant_cells_and_repeated_strings_are_counted() {
        let cell = |row: u8, column: u8| record(SHARED_STRING_CELL, &[0, row, column, 0, 0, 0, 0, 0, 0, 0]);
        let start = record(START_OF_SHEET, &[]);
        let dimensions = record(DIMENSIONS, &[0, 0, 0, 0, 0, 0, 0, 9, 0, 0, 9, 0, 0, 0]);
        for (sheet, expected) in [
            (cell(1, 3), Ok(())),
            (cell(255, 255), Err(WorkbookError::TooManyCells)),
            (
                [&start[..], &start, &record(END_OF_SHEET, &[]), &cell(255, 255)].concat(),
                Err(WorkbookError::TooManyCells),
            ),
            (dimensions, Err(WorkbookError::TooManyCells)),
            (cell(1, 3).repeat(5000), Err(WorkbookError::TooMuchText)),
        ] {
            assert_eq!(check_stream(&workbook(&sheet)), expected);
        }
    }

    #[test]
    fn distant_cells_matter_only_in_the_sheet_that_is_read() {
        let start = record(START_OF_SHEET, &[0, 6, 5, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
        let end = record(END_OF_SHEET, &[]);
        let label = |row: u8, column: u8| record(0x0204, &[0, row, column, 0, 0, 0, 1, 0, 0, b'x']);
        let users = [&start[..], &label(0, 0), &end].concat();
        let notes = [&start[..], &label(0, 0), &label(255, 255), &end].concat();
        let entry = |offset: usize, hidden: u8, name: u8| {
            record(SHEET, &[&offset.to_le_bytes()[..4], &[hidden, 0, 1, 0, name]].concat())
        };
        let first = start.len() + 2 * entry(0, 0, 0).len() + end.len();
        let (visible, hidden) = (entry(first, 0, b'u'), entry(first + users.len(), 1, b'n'));
        let bytes = to_file(&[start, visible, hidden, end, users, notes].concat()).unwrap();
        let convert = |sheet| super::super::workbook::convert_to_csv(&bytes, sheet).map(|csv| csv.to_string());
        assert_eq!(convert(None).unwrap(), "\"x\"\n");
        assert_eq!(convert(Some("n")).unwrap_err().to_string(), WorkbookError::TooManyCells.to_string());
    }
}
