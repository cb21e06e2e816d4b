//! Counts the refresh tokens of a realm and finds those on one page, in short steps.

use std::ops::Range;

use raft_store_core::{AbortError, View};
use woad_identity::RecordKey as _;
use woad_identity::access::ReadAccess;
use woad_identity::protocols::oauth::refresh::MAX_PAGE;
use woad_identity::tokens::token::GrantId;

/// The number of active tokens up to which the total of a list is always exact.
const MAX_EXACT_TOTAL: usize = 1_000;

/// A pass over a realm's refresh families, in order of grant ID.
///
/// Validating a grant takes about ten reads. Grants that follow both the page and the first [`MAX_EXACT_TOTAL`] active
/// tokens only add to the total, so they are counted without validation.
pub(super) struct RefreshTokenScan<'a> {
    /// The client whose tokens are listed; `None` for all clients.
    client: Option<&'a str>,
    positions: Range<usize>,
    /// The last grant read.
    after: Option<GrantId>,
    /// The number of tokens found so far.
    pub(super) total: usize,
    /// The grants found so far at the page's positions.
    pub(super) ids: Vec<GrantId>,
}

impl<'a> RefreshTokenScan<'a> {
    pub(super) const fn new(client: Option<&'a str>, positions: Range<usize>) -> Self {
        Self { client, positions, after: None, total: 0, ids: Vec::new() }
    }

    /// Reads the next families, and returns whether there may be more.
    pub(super) fn step(&mut self, reader: ReadAccess<'_, View<'_>>) -> Result<bool, AbortError> {
        let families = reader.refresh_families(self.after, MAX_PAGE)?;
        let has_more = families.len() == MAX_PAGE;
        for family in families {
            let id = family.id();
            self.after = Some(id);
            let client_id = family.row.grant()?.client_id.as_str();
            if self.client.is_some_and(|client| client != client_id) {
                continue;
            }
            let needs_validation = self.total < self.positions.end.max(MAX_EXACT_TOTAL);
            if needs_validation && reader.active_refresh_token(family)?.is_none() {
                continue;
            }
            if self.positions.contains(&self.total) {
                self.ids.push(id);
            }
            self.total += 1;
        }
        Ok(has_more)
    }
}
