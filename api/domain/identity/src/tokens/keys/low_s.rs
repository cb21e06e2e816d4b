//! Normalises ECDSA signatures to their canonical low-s form.
//!
//! If (r, s) verifies, so does (r, n - s), so an attacker could derive a second valid token from an issued one. Woad
//! signs with the lower s and accepts no other, so that each token has exactly one text form.

/// The length of r, and of s, in bytes on P-256.
const SCALAR_LEN: usize = 32;
/// The order n of P-256 (SEC 2, §2.4.2), big-endian.
const ORDER: [u8; SCALAR_LEN] = [
    0xff, 0xff, 0xff, 0xff, 0x00, 0x00, 0x00, 0x00, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xbc, 0xe6, 0xfa,
    0xad, 0xa7, 0x17, 0x9e, 0x84, 0xf3, 0xb9, 0xca, 0xc2, 0xfc, 0x63, 0x25, 0x51,
];
/// n / 2, rounded down.
const HALF_ORDER: [u8; SCALAR_LEN] = [
    0x7f, 0xff, 0xff, 0xff, 0x80, 0x00, 0x00, 0x00, 0x7f, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xde, 0x73, 0x7d,
    0x56, 0xd3, 0x8b, 0xcf, 0x42, 0x79, 0xdc, 0xe5, 0x61, 0x7e, 0x31, 0x92, 0xa8,
];

/// Returns whether a signature r ‖ s has the lower s. Returns `false` for a signature of another length.
pub(super) fn is_low(signature: &[u8]) -> bool {
    signature.len() == 2 * SCALAR_LEN && signature.last_chunk::<SCALAR_LEN>().is_some_and(|s| *s <= HALF_ORDER)
}

/// Converts a signature r ‖ s to the lower s. Signatures are public, so this need not run in constant time.
pub(super) fn normalise(signature: &mut [u8]) {
    if let Some(s) = signature.last_chunk_mut::<SCALAR_LEN>()
        && *s > HALF_ORDER
    {
        *s = negate(*s);
    }
}

/// Returns n - s, for s of at most n.
fn negate(s: [u8; SCALAR_LEN]) -> [u8; SCALAR_LEN] {
    let mut out = ORDER;
    let mut borrow = false;
    for (digit, subtrahend) in out.iter_mut().zip(s).rev() {
        let (first, underflow) = digit.overflowing_sub(subtrahend);
        let (second, second_underflow) = first.overflowing_sub(u8::from(borrow));
        *digit = second;
        borrow = underflow || second_underflow;
    }
    out
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn half_the_order_is_low_and_one_more_is_high() {
        let signature = |s: [u8; SCALAR_LEN]| [[1; SCALAR_LEN], s].concat();
        let mut next = HALF_ORDER;
        next[SCALAR_LEN - 1] += 1;
        assert!(is_low(&signature(HALF_ORDER)));
        assert!(!is_low(&signature(next)));
        // n is odd, so its two halves differ by one.
        assert_eq!(negate(HALF_ORDER), next);
        assert_eq!(negate(ORDER), [0; SCALAR_LEN]);
        for length in [0, 32, 63, 65, 70] {
            assert!(!is_low(&vec![0; length]), "{length}");
        }
    }

    proptest! {
        #[test]
        fn every_signature_has_one_low_form(r: [u8; SCALAR_LEN], s: [u8; SCALAR_LEN]) {
            prop_assume!(s < ORDER);
            let mut low = [r, s].concat();
            normalise(&mut low);
            prop_assert!(is_low(&low));
            prop_assert_eq!(&low[..SCALAR_LEN], &r[..]);
            let mut other = [r, negate(s)].concat();
            normalise(&mut other);
            prop_assert!(other == low || s == [0; SCALAR_LEN]);
        }
    }
}
