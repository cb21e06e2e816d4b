//! Bech32 (BIP 173) without its length limit, as age uses it to encode keys.

use zeroize::Zeroizing;

const SYMBOLS: &[u8; 32] = b"qpzry9x8gf2tvdw0s3jn54khce6mua7l";
const GENERATORS: [u32; 5] = [0x3b6a_57b2, 0x2650_8e6d, 0x1ea1_19fa, 0x3d42_33dd, 0x2a14_62b3];
const CHECKSUM_LEN: usize = 6;

/// Encodes bytes as lower-case Bech32. The result may be secret.
pub(super) fn encode(prefix: &str, bytes: &[u8]) -> Zeroizing<String> {
    let mut values = Zeroizing::new(Vec::with_capacity(bytes.len() * 8 / 5 + 1 + CHECKSUM_LEN));
    let (mut buffer, mut bits) = (0_u32, 0);
    for byte in bytes {
        buffer = buffer << 8 | u32::from(*byte);
        bits += 8;
        while bits >= 5 {
            bits -= 5;
            values.push(low_five_bits(buffer >> bits));
        }
    }
    if bits > 0 {
        values.push(low_five_bits(buffer << (5 - bits)));
    }
    let sum = checksum(prefix, values.iter().copied().chain([0; CHECKSUM_LEN])) ^ 1;
    values.extend([25, 20, 15, 10, 5, 0].map(|shift| low_five_bits(sum >> shift)));

    // Allocate the final size up front, so that no reallocation leaves a copy in memory.
    let mut text = Zeroizing::new(String::with_capacity(prefix.len() + 1 + values.len()));
    text.push_str(prefix);
    text.push('1');
    text.extend(values.iter().filter_map(|value| SYMBOLS.get(usize::from(*value))).map(|symbol| char::from(*symbol)));
    text
}

/// Decodes lower-case Bech32 with the given prefix. Returns `None` if any character is wrong.
pub(super) fn decode(prefix: &str, text: &str) -> Option<Vec<u8>> {
    let data = text.strip_prefix(prefix)?.strip_prefix('1')?;
    let value = |byte| SYMBOLS.iter().position(|symbol| *symbol == byte).and_then(|at| u8::try_from(at).ok());
    let values = data.bytes().map(value).collect::<Option<Vec<u8>>>()?;
    if checksum(prefix, values.iter().copied()) != 1 {
        return None;
    }
    let values = values.get(..values.len().checked_sub(CHECKSUM_LEN)?)?;
    let mut bytes = Vec::new();
    let (mut buffer, mut bits) = (0_u32, 0);
    for value in values {
        buffer = buffer << 5 | u32::from(*value);
        bits += 5;
        if bits >= 8 {
            bits -= 8;
            bytes.push((buffer >> bits).to_le_bytes()[0]);
        }
    }
    // The padding must be shorter than one symbol and all zero.
    (bits < 5 && buffer & ((1 << bits) - 1) == 0).then_some(bytes)
}

fn low_five_bits(value: u32) -> u8 {
    value.to_le_bytes()[0] & 31
}

fn checksum(prefix: &str, values: impl Iterator<Item = u8>) -> u32 {
    let high = prefix.bytes().map(|byte| byte >> 5);
    let low = prefix.bytes().map(|byte| byte & 31);
    high.chain([0]).chain(low).chain(values).fold(1, |sum, value| {
        let shifted = (sum & 0x01ff_ffff) << 5 ^ u32::from(value);
        let generators = GENERATORS.iter().enumerate().filter(|(bit, _)| sum >> (25 + bit) & 1 == 1);
        generators.fold(shifted, |sum, (_, generator)| sum ^ generator)
    })
}
