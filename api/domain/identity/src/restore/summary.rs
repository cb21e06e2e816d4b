//! Summarises for operators the revocations that a restore will reapply.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use super::revocation::Revocation;
use super::revocation_kind::RevocationKind;

/// Maximum number of authors in a printed line. [`RevocationSummaryLine::authors`] has all of them.
const MAX_LISTED_AUTHORS: usize = 5;

/// The revocations of one kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RevocationSummaryLine {
    /// The kind of revocation.
    pub kind: RevocationKind,
    /// The number of revocations.
    pub count: usize,
    /// The authors and their numbers of revocations, highest first.
    pub authors: Vec<(Arc<str>, usize)>,
}

/// A summary with one line per kind. Each line is displayed as the count, the description of the kind, and the authors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RevocationSummary(pub Vec<RevocationSummaryLine>);

/// Counts revocations by kind and author.
#[must_use]
pub fn summarise_revocations(revocations: &[Revocation]) -> RevocationSummary {
    let mut counts: BTreeMap<RevocationKind, BTreeMap<&Arc<str>, usize>> = BTreeMap::new();
    for revocation in revocations {
        *counts.entry(revocation.kind).or_default().entry(&revocation.author).or_default() += 1;
    }
    let lines = counts.into_iter().map(|(kind, authors)| {
        let mut authors: Vec<_> = authors.into_iter().map(|(author, count)| (Arc::clone(author), count)).collect();
        authors.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
        RevocationSummaryLine { kind, count: authors.iter().map(|(_, count)| count).sum(), authors }
    });
    RevocationSummary(lines.collect())
}

impl fmt::Display for RevocationSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for line in &self.0 {
            let listed = line.authors.iter().take(MAX_LISTED_AUTHORS);
            let listed: Vec<String> = listed.map(|(author, count)| format!("{author} ({count})")).collect();
            write!(f, "{:>8}  {}: {}", line.count, line.kind.text(), listed.join(", "))?;
            match line.authors.len().saturating_sub(MAX_LISTED_AUTHORS) {
                0 => writeln!(f)?,
                more => writeln!(f, " and {more} more")?,
            }
        }
        Ok(())
    }
}
