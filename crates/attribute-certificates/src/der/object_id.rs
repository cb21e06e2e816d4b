//! Converts OIDs between dotted-decimal text and DER.

/// Encodes a dotted-decimal OID as the content of an OBJECT IDENTIFIER. Returns `None` if the text is not an OID.
pub(crate) fn encode_oid(text: &str) -> Option<Vec<u8>> {
    let numbers: Vec<u64> = text.split('.').map(str::parse).collect::<Result<_, _>>().ok()?;
    let [first, second, rest @ ..] = numbers.as_slice() else { return None };
    if *first > 2 || (*first < 2 && *second > 39) || text.contains('+') {
        return None;
    }
    let mut out = Vec::new();
    for number in std::iter::once(second.checked_add(first * 40)?).chain(rest.iter().copied()) {
        let groups = (0..10).rev().map(|index| number >> (7 * index)).skip_while(|remaining| *remaining == 0);
        let groups: Vec<u8> =
            groups.map(|remaining| u8::try_from(remaining & 0x7f).unwrap_or_default() | 0x80).collect();
        let (last, others) = groups.split_last().unwrap_or((&0x80, &[]));
        out.extend_from_slice(others);
        out.push(last & 0x7f);
    }
    Some(out)
}

/// Decodes an OID to dotted-decimal text. Returns `None` if the bytes are not an OID or an arc exceeds 2^64.
pub(crate) fn decode_oid(content: &[u8]) -> Option<String> {
    let mut numbers = Vec::new();
    let mut number = 0_u64;
    for byte in content {
        number = number.checked_mul(128)? | u64::from(byte & 0x7f);
        if byte & 0x80 == 0 {
            numbers.push(std::mem::take(&mut number));
        }
    }
    if content.last()? & 0x80 != 0 {
        return None;
    }
    let (joined, rest) = numbers.split_first()?;
    let first = (joined / 40).min(2);
    let components = [first, joined - first * 40].into_iter().chain(rest.iter().copied());
    Some(components.map(|number| number.to_string()).collect::<Vec<_>>().join("."))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn oids_round_trip_between_text_and_der() {
        for (text, content) in [
            ("2.5.4.3", &b"\x55\x04\x03"[..]),
            ("2.999.0", b"\x88\x37\x00"),
            ("1.3.6.1.4.1.8005.100.100.4", super::super::id::FQANS),
            ("0.9.2342.19200300.100.1.25", b"\x09\x92\x26\x89\x93\xf2\x2c\x64\x01\x19"),
        ] {
            assert_eq!((encode_oid(text).as_deref(), decode_oid(content).as_deref()), (Some(content), Some(text)));
        }
        for bad in ["", "1", "3.1", "1.40", "1.x", "1..2", "+1.2", "1.2.-3", "2.18446744073709551615"] {
            assert_eq!(encode_oid(bad), None, "{bad}");
        }
        for bad in [&b""[..], b"\x88", b"\x55\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\x7f"] {
            assert_eq!(decode_oid(bad), None, "{bad:x?}");
        }
    }
}
