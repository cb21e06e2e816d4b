//! Distinct message IDs for several emails in one transaction.

/// Derives the ID randomness for the email at this position, because no two messages may share an ID.
#[must_use]
pub(crate) fn nth(mut random: [u8; 10], place: usize) -> [u8; 10] {
    // A transaction has room for about a hundred emails.
    let place = u16::try_from(place).unwrap_or(u16::MAX).to_le_bytes();
    random.iter_mut().rev().zip(place).for_each(|(byte, of_place)| *byte ^= of_place);
    random
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_two_mails_have_one_id() {
        let all: std::collections::BTreeSet<_> = (0..500).map(|place| nth([0xff; 10], place)).collect();
        assert_eq!(all.len(), 500);
    }
}
