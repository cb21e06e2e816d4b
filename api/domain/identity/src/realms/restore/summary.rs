//! Summarises for operators the revocations that a restore will repeat.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use super::kind::Kind;
use super::withdrawal::Withdrawal;

/// Maximum number of authors in a printed line. [`Line::authors`] has all of them.
const MOST_NAMED: usize = 5;

/// The revocations of one kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// The kind of revocation.
    pub kind: Kind,
    /// The number of revocations.
    pub count: usize,
    /// The authors and their numbers of revocations, highest first.
    pub authors: Vec<(Arc<str>, usize)>,
}

/// A summary with one line per kind. Each line is displayed as the count, the description of the kind, and the authors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary(pub Vec<Line>);

/// Counts revocations by kind and author.
#[must_use]
pub fn summary(withdrawals: &[Withdrawal]) -> Summary {
    let mut counts: BTreeMap<Kind, BTreeMap<&Arc<str>, usize>> = BTreeMap::new();
    for one in withdrawals {
        *counts.entry(one.kind).or_default().entry(&one.author).or_default() += 1;
    }
    let lines = counts.into_iter().map(|(kind, authors)| {
        let mut authors: Vec<_> = authors.into_iter().map(|(author, count)| (Arc::clone(author), count)).collect();
        authors.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
        Line { kind, count: authors.iter().map(|(_, count)| count).sum(), authors }
    });
    Summary(lines.collect())
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for line in &self.0 {
            let named = line.authors.iter().take(MOST_NAMED);
            let named: Vec<String> = named.map(|(author, count)| format!("{author} ({count})")).collect();
            write!(f, "{:>8}  {}: {}", line.count, line.kind.text(), named.join(", "))?;
            match line.authors.len().saturating_sub(MOST_NAMED) {
                0 => writeln!(f)?,
                more => writeln!(f, " and {more} more")?,
            }
        }
        Ok(())
    }
}
