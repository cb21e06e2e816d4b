//! The withdrawals that are going to be repeated, summed up for operators.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use super::kind::Kind;
use super::withdrawal::Withdrawal;

/// Authors that a line of text names at most; [`Line::authors`] has them all.
const MOST_NAMED: usize = 5;

/// Withdrawals of one kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// What was taken away.
    pub kind: Kind,
    /// How often.
    pub count: usize,
    /// Who did it, and how often; the busiest first.
    pub authors: Vec<(Arc<str>, usize)>,
}

/// A line for each kind. Its text has a number, what it counts, and the authors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary(pub Vec<Line>);

/// Counts withdrawals by kind and author.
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
