//! Passwords that attackers try first: the most frequent ones from zxcvbn's list (MIT licence), short words with common
//! suffixes, and keyboard walks.

use std::collections::BTreeSet;
use std::sync::LazyLock;

/// One folded password per line.
const TEXT: &str = include_str!("blocked.txt");
static LIST: LazyLock<BTreeSet<&str>> = LazyLock::new(|| TEXT.lines().collect());

/// Returns whether a folded password is on the block list.
pub(super) fn contains(folded: &str) -> bool {
    LIST.contains(folded)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::fold;

    #[test]
    fn password_block_list_is_normalised_sorted_and_has_3000_entries() {
        let lines: Vec<&str> = TEXT.lines().collect();
        assert!(lines.len() >= 3000, "{}", lines.len());
        assert!(lines.is_sorted_by(|one, next| one < next), "the list must be sorted and have no duplicates");
        for line in lines {
            assert_eq!(fold::word(line), line);
            assert!(line.chars().count() >= 8, "{line} is already rejected as too short");
        }
    }
}
