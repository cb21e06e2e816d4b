//! Client-side search and pagination for lists that are fetched whole, which works because there are few groups and
//! clients.

use clap::Args;
use serde_json::{Value, json};

use crate::output::note;

#[derive(Args)]
pub(crate) struct ListArgs {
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
    #[arg(long, value_name = "NAME")]
    after: Option<String>,
}

/// One page of search results.
pub(super) struct Found {
    entries: Vec<Value>,
    /// The number of matches on all pages.
    total: usize,
    /// The name after which the next page starts.
    next: Option<String>,
}

impl SearchArgs {
    /// Filters the entries by the fields in `members`, sorts them by the first of those, and returns the requested
    /// page.
    pub(super) fn apply(&self, mut entries: Vec<Value>, members: &[&str]) -> Found {
        let text =
            |entry: &Value, member: &str| entry.get(member).and_then(Value::as_str).unwrap_or_default().to_lowercase();
        let first = |entry: &Value| members.first().map(|member| text(entry, member));
        let search = self.search.as_deref().unwrap_or_default().to_lowercase();
        for word in search.split_whitespace() {
            entries.retain(|entry| members.iter().any(|member| text(entry, member).contains(word)));
        }
        entries.sort_by_cached_key(first);
        let total = entries.len();
        if let Some(after) = self.after.as_ref().map(|after| after.to_lowercase()) {
            entries.retain(|entry| first(entry).is_some_and(|name| name > after));
        }
        let mut limit = self.limit.and_then(|limit| usize::try_from(limit).ok()).unwrap_or(usize::MAX);
        // The next page starts after a name, so entries with the same name must stay on one page.
        while entries.get(limit).is_some_and(|next| entries.get(limit - 1).and_then(first) == first(next)) {
            limit += 1;
        }
        let is_cut = entries.len() > limit;
        entries.truncate(limit);
        let last = entries.last().filter(|_| is_cut).and_then(|last| last.get(*members.first()?)?.as_str());
        Found { next: last.map(str::to_owned), entries, total }
    }
}

impl Found {
    /// Returns the JSON output, with the entries under the key `member`.
    pub(super) fn answer(&self, member: &str) -> Value {
        match &self.next {
            Some(next) => json!({ member: self.entries, "next": next, "total": self.total }),
            None => json!({ member: self.entries }),
        }
    }

    /// Prints how to get the next page, if there is one.
    pub(super) fn tell_rest(&self, what: &str) {
        if let Some(next) = &self.next {
            let (count, total) = (self.entries.len(), self.total);
            note(&format!("{count} of {total} {what}; for the next page, add --after '{next}'"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn search(search: Option<&str>, limit: Option<u32>, after: Option<&str>) -> SearchArgs {
        SearchArgs { search: search.map(str::to_owned), limit, after: after.map(str::to_owned) }
    }

    fn names(args: &SearchArgs) -> (Vec<String>, Option<String>) {
        let all = vec![json!({"name": "b", "about": "Runs Jobs"}), json!({"name": "A"}), json!({"name": "jobs of b"})];
        let found = args.apply(all, &["name", "about"]);
        (found.entries.iter().map(|entry| entry["name"].as_str().unwrap().to_owned()).collect(), found.next)
    }

    #[test]
    fn each_word_counts_and_case_does_not() {
        let found = |text: Option<&str>| names(&search(text, None, None)).0;
        assert_eq!(found(None), ["A", "b", "jobs of b"]);
        assert_eq!(found(Some("JOBS b")), ["b", "jobs of b"]);
        assert_eq!(found(Some("none")), [""; 0]);
    }

    #[test]
    fn a_long_list_is_read_in_parts() {
        let (first, next) = names(&search(None, Some(2), None));
        assert_eq!((first, next.as_deref()), (vec!["A".to_owned(), "b".to_owned()], Some("b")));
        assert_eq!(names(&search(None, Some(2), next.as_deref())), (vec!["jobs of b".to_owned()], None));
    }
}
