//! The result of inviting one entry of a pasted list, as the page shows it.

use woad_identity::text::to_single_line;
use woad_text_file::address_list::ListEntry;
use woad_ui::html::escape_text;

use super::batch::InviteOutcome;

const MAX_ADDRESS_CHARS: usize = 60;
const MAX_NAME_CHARS: usize = 30;
/// The approximate size of a row, apart from its address and name.
const MARKUP_BYTES: usize = 200;

pub(super) struct ResultRow {
    pub(super) address: String,
    pub(super) name: String,
    pub(super) outcome: InviteOutcome,
}

impl ResultRow {
    pub(super) fn new((entry, outcome): &(ListEntry, InviteOutcome)) -> Self {
        Self {
            address: to_single_line(&entry.address, MAX_ADDRESS_CHARS),
            name: to_single_line(&entry.name, MAX_NAME_CHARS),
            outcome: *outcome,
        }
    }

    /// Returns the approximate size of the row on a page.
    pub(super) fn html_bytes(&self) -> usize {
        MARKUP_BYTES + escape_text(&self.address).len() + escape_text(&self.name).len()
    }
}

pub(super) fn count_invited(rows: &[ResultRow]) -> usize {
    rows.iter().filter(|row| row.outcome == InviteOutcome::Invited).count()
}
