//! Cursor pagination through a list of any length.

use raft_store_core::AbortError;

use super::cursor::Cursor;
use super::execute::{ListError, ListExecutor, ResolvedQuery};
use super::page::{ListEntry, ListPage};
use super::records::ResourceRecord;
use crate::filter::{IndexLookup, index_lookups};
use crate::render::{Renderer, TooManyMembersError};

/// The minimum number of records read per batch.
const MIN_BATCH_SIZE: usize = 100;

impl ResolvedQuery {
    fn matches(
        &self,
        record: &ResourceRecord,
        renderer: &Renderer<'_>,
    ) -> Result<Result<bool, TooManyMembersError>, AbortError> {
        let Some(filter) = &self.filter else { return Ok(Ok(true)) };
        Ok(record.render(renderer)?.map(|rendered| filter.matches(&rendered.body)))
    }
}

impl ListExecutor<'_> {
    /// Builds a page sorted by type and ID, without reading the records before it or far after it. The page ends early
    /// when the scan limit is reached, and the cursor then continues after the last record scanned.
    pub(super) fn scan_forward(
        &self,
        from: Option<&Cursor>,
        count: usize,
    ) -> Result<Result<ListPage, ListError>, AbortError> {
        let from = from.map(ListEntry::from);
        let mut entries: Vec<ListEntry> = Vec::new();
        let mut scanned: usize = 0;
        let mut last: Option<ListEntry> = None;
        for (kind, part) in self.resolved_queries.iter().enumerate() {
            let mut after = match &from {
                Some(from) if kind < from.type_index => continue,
                Some(from) if kind == from.type_index => Some(from.id),
                _ => None,
            };
            let renderer = self.scan_renderer(part);
            loop {
                let batch = self.load_batch(part, after, (count + 1 - entries.len()).max(MIN_BATCH_SIZE))?;
                if batch.is_empty() {
                    break;
                }
                for record in batch {
                    let entry = ListEntry { sort_key: None, type_index: kind, id: record.id() };
                    after = Some(entry.id);
                    let is_match = match part.matches(&record, &renderer)? {
                        Ok(is_match) => is_match,
                        // Return the entries before this one as a page of their own.
                        Err(TooManyMembersError::BudgetExhausted) if last.is_some() => {
                            return Ok(Ok(ListPage::ending_at(entries, last)));
                        }
                        Err(error) => return Ok(Err(error.into())),
                    };
                    if is_match && entries.len() == count {
                        let end = entries.last().cloned();
                        return Ok(Ok(ListPage::ending_at(entries, end)));
                    }
                    if is_match {
                        entries.push(entry.clone());
                    }
                    last = Some(entry);
                    scanned += 1;
                    if scanned == self.max_scanned {
                        return Ok(Ok(ListPage::ending_at(entries, last)));
                    }
                }
            }
        }
        Ok(Ok(ListPage::ending_at(entries, None)))
    }

    /// Loads the next batch of records that can match the filter, sorted by ID.
    fn load_batch(
        &self,
        part: &ResolvedQuery,
        after: Option<[u8; 16]>,
        limit: usize,
    ) -> Result<Vec<ResourceRecord>, AbortError> {
        let records = self.records(part);
        match part.filter.as_ref().and_then(index_lookups).as_deref() {
            Some([IndexLookup::InGroup(group)]) => records.list_group_members(group, after, limit),
            _ => records.list_after(after, limit),
        }
    }
}
