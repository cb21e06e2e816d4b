//! I9: of several users created with the same name at different replicas, exactly one exists. The checks of I1 and I2
//! use the same per-name records.

use std::collections::BTreeMap;

use super::{Known, Span};
use crate::verdict::Violation;

/// All attempts to create a user with one name: the timing, the outcome, and the user ID if one was returned.
pub(crate) type Creations = Vec<(Span, Known, Option<String>)>;

/// Checks the creation attempts for each name.
pub(crate) fn check(names: &BTreeMap<String, Creations>) -> Vec<Violation> {
    let mut found = Vec::new();
    for (name, creations) in names {
        let count = |known| creations.iter().filter(|(_, it, _)| *it == known).count();
        let (done, refused) = (count(Known::Done), count(Known::Refused));
        if done > 1 {
            found.push(Violation::new("I9", format!("{done} users were created with the name {name}")));
        }
        if refused == creations.len() && refused > 0 {
            found.push(Violation::new("I9", format!("no user got the name {name}: all {refused} attempts were rejected")));
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::super::span;
    use super::*;

    fn check_all(known: &[Known]) -> usize {
        let creations = known.iter().map(|known| (span(0, 1), *known, None)).collect();
        check(&BTreeMap::from([("a".to_owned(), creations)])).len()
    }

    #[test]
    fn one_of_several_gets_a_name() {
        assert_eq!(check_all(&[Known::Done, Known::Refused]), 0);
        assert_eq!(check_all(&[Known::Unknown, Known::Refused]), 0);
        assert_eq!(check_all(&[Known::Done, Known::Unknown]), 0);
        assert_eq!(check_all(&[Known::Done, Known::Done]), 1);
        assert_eq!(check_all(&[Known::Refused, Known::Refused]), 1);
    }
}
