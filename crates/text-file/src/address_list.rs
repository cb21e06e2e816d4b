//! Splits a list of email addresses, as users paste it from an email client or a spreadsheet.

use std::collections::BTreeSet;

/// The number of cells of a row that form a name: the given name and the family name.
const NAME_CELLS: usize = 2;

/// An entry of a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListEntry {
    /// The email address, or text that belongs to no address. It is not validated.
    pub address: String,
    /// The name that accompanies the address; may be empty.
    pub name: String,
}

impl ListEntry {
    fn new(address: &str, name: &str) -> Self {
        Self { address: address.to_owned(), name: unquote(name).to_owned() }
    }
}

/// Splits a list into its entries, without repetitions.
///
/// Addresses are separated by line breaks, commas, semicolons, tabs or spaces, and may have the form `Name <address>`.
/// A line with one address is a row of a table, whose other cells provide the name. Text that belongs to no address
/// becomes an entry of its own, so that the caller can look it up or report it.
#[must_use]
pub fn parse(text: &str) -> Vec<ListEntry> {
    let mut seen = BTreeSet::new();
    let entries = text.split(['\r', '\n']).flat_map(parse_line);
    entries.filter(|entry| !entry.address.is_empty() && seen.insert(entry.address.to_ascii_lowercase())).collect()
}

fn unquote(text: &str) -> &str {
    text.trim_matches(|c: char| c.is_whitespace() || matches!(c, '"' | '\'' | '(' | ')' | '\u{feff}' | '\u{200b}'))
}

/// Returns whether a cell could be a username or a mistyped address, rather than part of a name.
fn is_identifier(cell: &str) -> bool {
    cell.contains(char::is_lowercase) && !cell.contains(|c: char| c.is_uppercase() || c.is_whitespace())
}

fn parse_line(line: &str) -> Vec<ListEntry> {
    if !line.contains('@') {
        // Commas are kept, as in "Vogt, Ben".
        return line.replace('\t', " ").split(';').map(|text| ListEntry::new(unquote(text), "")).collect();
    }
    let is_row = line.matches('@').count() == 1;
    let has_tabs = line.contains('\t');
    let mut entries = Vec::new();
    let mut names = Vec::new();
    let mut cells = split_cells(line).into_iter().peekable();
    while let Some(cell) = cells.next() {
        if cell.contains(['@', '<']) {
            entries.extend(parse_cell(cell));
        } else if is_identifier(cell) && !(is_row && has_tabs) {
            entries.push(ListEntry::new(unquote(cell), ""));
        } else if let Some(next) = cells.next_if(|next| next.contains('<') && next.starts_with(char::is_alphabetic)) {
            // Some email clients do not quote "Vogt, Ben <ben@example.org>".
            entries.extend(parse_cell(&format!("{cell}, {next}")));
        } else if is_row {
            names.push(unquote(cell));
        } else {
            entries.push(ListEntry::new(unquote(cell), ""));
        }
    }
    names.retain(|name| !name.is_empty() && !name.contains(char::is_numeric));
    names.truncate(NAME_CELLS);
    if let Some(entry) = entries.iter_mut().find(|entry| entry.address.contains('@') && entry.name.is_empty()) {
        entry.name = names.join(" ");
    }
    entries
}

/// Splits a line at the separators that are not quoted.
fn split_cells(line: &str) -> Vec<&str> {
    let has_paired_quotes = line.matches('"').count().is_multiple_of(2);
    let mut is_quoted = false;
    let is_separator = |c: char| {
        is_quoted ^= c == '"' && has_paired_quotes;
        !is_quoted && matches!(c, ',' | ';' | '\t')
    };
    line.split(is_separator).map(str::trim).filter(|cell| !cell.is_empty()).collect()
}

/// Parses a cell with addresses, each of which may be preceded by a name.
fn parse_cell(cell: &str) -> Vec<ListEntry> {
    // A quoted name can look like an address.
    let quoted = cell.strip_prefix('"').and_then(|rest| rest.split_once("\" <"));
    let (mut words, rest) = quoted.map_or((Vec::new(), cell), |(name, rest)| (vec![name], rest));
    let mut entries = Vec::new();
    for word in rest.split_inclusive('>').flat_map(|part| part.split('<')).flat_map(str::split_whitespace) {
        if word.contains('@') || word.ends_with('>') {
            let address = unquote(word.trim_end_matches(['>', ',', ';', '.'])).trim_start_matches("mailto:");
            entries.push(ListEntry::new(address, &words.join(" ")));
            words.clear();
        } else {
            words.push(word);
        }
    }
    let trailing = words.join(" ");
    match entries.last_mut() {
        Some(last) if last.name.is_empty() && !is_identifier(&trailing) => {
            unquote(&trailing).clone_into(&mut last.name);
        }
        _ => entries.push(ListEntry::new(unquote(&trailing), "")),
    }
    entries
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_are_split_as_users_paste_them() {
        for (text, expected) in [
            ("a@x, b@x;c@x\r\nd@x\te@x f@x,\n\n", "a@x=|b@x=|c@x=|d@x=|e@x=|f@x="),
            ("\u{feff}a@x\u{a0}\nA@X\nmailto:o'neil@x", "a@x=|o'neil@x="),
            ("Mira Vogt <m@x>, \"Lund, Bert\" <b@x>", "m@x=Mira Vogt|b@x=Lund, Bert"),
            ("Vogt, Mira <m@x>; Lund, Bert <b@x>", "m@x=Vogt, Mira|b@x=Lund, Bert"),
            ("\"old@x\" <new@x>", "new@x=old@x"),
            ("\"Mira <m@x>, b@x (Bert)", "m@x=Mira|b@x=Bert"),
            ("Name\tEmail\n17\tMira\tVogt\tm@x\tPhysics\nb@x\tbert", "Name Email=|m@x=Mira Vogt|b@x=bert"),
            ("Mira;Vogt;m@x\n\"Éva\",\"e@x\"\n李伟,l@x", "m@x=Mira Vogt|e@x=Éva|l@x=李伟"),
            ("a@x, bert.example.org", "a@x=|bert.example.org="),
            ("Bert <bert.x> Mira <m@x>", "bert.x=Bert|m@x=Mira"),
            ("mira\r\n Vogt, Ben \nMira <m@x>, b@x; ada", "mira=|Vogt, Ben=|m@x=Mira|b@x=|ada="),
        ] {
            let entries: Vec<_> = parse(text).iter().map(|entry| format!("{}={}", entry.address, entry.name)).collect();
            assert_eq!(entries.join("|"), expected, "{text}");
        }
    }
}
