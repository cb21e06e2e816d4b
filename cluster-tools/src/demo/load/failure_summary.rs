//! A short summary of the reasons why requests failed.

use std::collections::BTreeMap;

/// Maximum number of reasons to list. The rest are counted together.
const MAX_LISTED: usize = 4;

/// Lists each reason with its count, the most frequent first.
pub(in crate::demo) fn summarise_failures(failures: &[String]) -> String {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for failure in failures {
        *counts.entry(failure).or_default() += 1;
    }
    let mut counts: Vec<(&str, usize)> = counts.into_iter().collect();
    counts.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    let rest: usize = counts.iter().skip(MAX_LISTED).map(|(_, count)| count).sum();
    let listed = counts
        .iter()
        .take(MAX_LISTED)
        .map(|(reason, count)| if *count == 1 { (*reason).to_owned() } else { format!("{count} times {reason}") });
    let rest = (rest > 0).then(|| format!("{rest} times for other reasons"));
    listed.chain(rest).collect::<Vec<_>>().join("; ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn most_frequent_reason_comes_first() {
        let failures = ["a", "b", "b", "c", "d", "e", "f"].map(str::to_owned);
        assert_eq!(summarise_failures(&failures), "2 times b; a; c; d; 2 times for other reasons");
        assert_eq!(summarise_failures(&failures[..1]), "a");
    }
}
