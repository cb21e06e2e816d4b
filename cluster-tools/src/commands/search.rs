//! Client-side search and pagination for lists that are fetched whole, which works because there are few groups and
//! clients.

use clap::Args;
use serde_json::{Value, json};

use crate::output::print_note;

#[derive(Args)]
pub(crate) struct SearchListArgs {
    /// Realm ID.
    pub(super) realm: String,
    #[command(flatten)]
    pub(super) search: SearchArgs,
}

#[derive(Args)]
pub(crate) struct SearchArgs {
    /// Only the entries whose name or description contains each of these words.
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,
    /// Maximum number of entries. The option for the next page is printed with the list.
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u32).range(1..))]
    limit: Option<u32>,
    /// Start after this entry, as printed with the previous page.
    #[arg(long, value_name = "NAME", allow_hyphen_values = true)]
    after: Option<String>,
}

/// One page of search results.
pub(super) struct SearchResults {
    entries: Vec<Value>,
    /// The number of matches on all pages.
    total: usize,
    /// The name after which the next page starts.
    next: Option<String>,
}

impl SearchArgs {
    /// Filters the entries by the fields in `keys`, sorts them by the first of those, and returns the requested
    /// page.
    pub(super) fn apply(&self, mut entries: Vec<Value>, keys: &[&str]) -> SearchResults {
        let lowercase_field = |entry: &Value, key: &str| match entry.get(key) {
            Some(Value::Array(items)) => {
                items.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(" ").to_lowercase()
            }
            value => value.and_then(Value::as_str).unwrap_or_default().to_lowercase(),
        };
        let sort_key = |entry: &Value| keys.first().map(|key| lowercase_field(entry, key));
        let search = self.search.as_deref().unwrap_or_default().to_lowercase();
        for word in search.split_whitespace() {
            entries.retain(|entry| keys.iter().any(|key| lowercase_field(entry, key).contains(word)));
        }
        entries.sort_by_cached_key(sort_key);
        let total = entries.len();
        if let Some(after) = self.after.as_ref().map(|after| after.to_lowercase()) {
            entries.retain(|entry| sort_key(entry).is_some_and(|name| name > after));
        }
        let mut limit = self.limit.and_then(|limit| usize::try_from(limit).ok()).unwrap_or(usize::MAX);
        // The next page starts after a name, so entries with the same name must stay on one page.
        while entries.get(limit).is_some_and(|next| entries.get(limit - 1).and_then(sort_key) == sort_key(next)) {
            limit += 1;
        }
        let is_truncated = entries.len() > limit;
        entries.truncate(limit);
        let last = entries.last().filter(|_| is_truncated).and_then(|last| last.get(*keys.first()?)?.as_str());
        SearchResults { next: last.map(str::to_owned), entries, total }
    }
}

impl SearchResults {
    /// Returns the JSON output, with the entries under `key`.
    pub(super) fn to_json(&self, key: &str) -> Value {
        match &self.next {
            Some(next) => json!({ key: self.entries, "next": next, "total": self.total }),
            None => json!({ key: self.entries }),
        }
    }

    /// Prints how to get the next page, if there is one.
    pub(super) fn note_next_page(&self, noun: &str) {
        if let Some(next) = &self.next {
            let count = self.entries.len();
            let total = self.total;
            print_note(&format!("{count} of {total} {noun}; for the next page, add --after '{next}'"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn search_args(search: Option<&str>, limit: Option<u32>, after: Option<&str>) -> SearchArgs {
        SearchArgs { search: search.map(str::to_owned), limit, after: after.map(str::to_owned) }
    }

    fn matching_names(args: &SearchArgs) -> (Vec<String>, Option<String>) {
        let items = vec![
            json!({"name": "b", "about": "Runs Jobs"}),
            json!({"name": "A", "about": ["x", "Wiki"]}),
            json!({"name": "jobs of b"}),
        ];
        let results = args.apply(items, &["name", "about"]);
        (results.entries.iter().map(|entry| entry["name"].as_str().unwrap().to_owned()).collect(), results.next)
    }

    #[test]
    fn all_words_must_match_in_any_case() {
        let search_names = |text: Option<&str>| matching_names(&search_args(text, None, None)).0;
        assert_eq!(search_names(None), ["A", "b", "jobs of b"]);
        assert_eq!(search_names(Some("JOBS b")), ["b", "jobs of b"]);
        assert_eq!(search_names(Some("wiki")), ["A"]);
        assert_eq!(search_names(Some("none")), [""; 0]);
    }

    #[test]
    fn long_list_is_read_in_pages() {
        let (sort_key, next) = matching_names(&search_args(None, Some(2), None));
        assert_eq!((sort_key, next.as_deref()), (vec!["A".to_owned(), "b".to_owned()], Some("b")));
        assert_eq!(matching_names(&search_args(None, Some(2), next.as_deref())), (vec!["jobs of b".to_owned()], None));
    }
}
