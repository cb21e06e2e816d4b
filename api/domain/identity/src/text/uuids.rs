//! Finds UUIDs in text.

/// The length of a UUID's text form.
const UUID_LENGTH: usize = 36;
/// The positions of the hyphens in it.
const HYPHENS: [usize; 4] = [8, 13, 18, 23];

/// Iterates over the UUIDs in `bytes` that are written as Woad writes IDs: in lower case, with hyphens.
pub(crate) fn find_uuids(bytes: &[u8]) -> impl Iterator<Item = &str> {
    let is_expected = |(position, byte): (usize, &u8)| {
        if HYPHENS.contains(&position) { *byte == b'-' } else { matches!(byte, b'0'..=b'9' | b'a'..=b'f') }
    };
    memchr::memchr_iter(b'-', bytes).filter_map(move |hyphen| {
        let start = hyphen.checked_sub(HYPHENS[0])?;
        let candidate = bytes.get(start..start + UUID_LENGTH)?;
        candidate.iter().enumerate().all(is_expected).then(|| std::str::from_utf8(candidate).ok())?
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uuids_are_found_at_the_edges_and_inside_other_text() {
        let id = "0a1b2c3d-0000-4000-8000-00000000abcd";
        let text = format!("{id} user-{id}ff {} 0a1b2c3d-0000 {id}", id.to_uppercase());
        assert_eq!(find_uuids(text.as_bytes()).collect::<Vec<_>>(), [id; 3]);
    }
}
