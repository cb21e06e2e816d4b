//! Distinct message IDs for several emails in one transaction.

/// Derives the ID randomness for the email at this position, because no two messages may share an ID.
#[must_use]
pub(crate) fn derive_randomness(mut random: [u8; 10], position: usize) -> [u8; 10] {
    // A transaction has room for about a hundred emails.
    let position = u16::try_from(position).unwrap_or(u16::MAX).to_le_bytes();
    random.iter_mut().rev().zip(position).for_each(|(byte, position_byte)| *byte ^= position_byte);
    random
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_email_gets_a_distinct_id() {
        let values: std::collections::BTreeSet<_> =
            (0..500).map(|position| derive_randomness([0xff; 10], position)).collect();
        assert_eq!(values.len(), 500);
    }
}
