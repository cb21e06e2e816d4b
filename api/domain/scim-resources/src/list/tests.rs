use proptest::prelude::*;

use super::cursor::Cursor;
use super::page::{ListEntry, page_range_in};
use super::query::Pagination;

fn entries() -> impl Strategy<Value = Vec<ListEntry>> {
    let entry = (proptest::option::of("[ab]{0,2}"), 0_usize..2, any::<[u8; 16]>());
    let entry = entry.prop_map(|(key, kind, id)| ListEntry { sort_key: key, type_index: kind, id });
    proptest::collection::vec(entry, 0..30)
}

proptest! {
    #[test]
    fn cursor_pages_cover_the_list_in_both_directions(mut entries in entries(), count in 1_usize..7, descending: bool) {
        entries.sort_by(|one, other| one.compare(other, descending));
        entries.dedup();
        let mut seen = Vec::new();
        let mut from: Option<Cursor> = None;
        let mut last = 0..0;
        loop {
            let page = Pagination::Cursor { from, count };
            let range = page_range_in(&entries, &page, descending);
            let shown = &entries[range.clone()];
            seen.extend_from_slice(shown);
            if let Some(first) = shown.first() {
                let before = Pagination::Cursor { from: Some(first.cursor_before()), count };
                prop_assert_eq!(page_range_in(&entries, &before, descending), last);
            }
            last = range.clone();
            match shown.last() {
                Some(end) if range.end < entries.len() => from = Some(end.cursor_after()),
                _ => break,
            }
        }
        prop_assert_eq!(seen, entries);
    }
}
