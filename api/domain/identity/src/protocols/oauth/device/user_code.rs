//! User codes (RFC 8628 §6.1): eight letters that are easy to read aloud and to type.

use std::fmt;

use raft_store_core::key_newtype;

/// The alphabet has no vowels, so that no words can form, and no digits, which could be mistaken for letters.
const ALPHABET: &[u8; 20] = b"BCDFGHJKLMNPQRSTVWXZ";
/// The length of a code. There are 20^8 codes, which is over 34 bits.
const LEN: usize = 8;
/// Maximum input length in characters. Even a code with spaces between all of its letters is shorter.
const MAX_INPUT_CHARS: usize = 64;
/// The offset from an ASCII letter to its full-width form, which East Asian keyboards produce.
const FULL_WIDTH_OFFSET: u32 = 0xfee0;

/// A user code. Knowing it only allows a user to approve the device for their own account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct UserCode([u8; LEN]);

key_newtype!(UserCode);

impl UserCode {
    /// Generates a code from fresh random bytes.
    pub(super) fn from_random(random: [u8; LEN]) -> Self {
        let mut rest = u64::from_be_bytes(random);
        Self([0; LEN].map(|_| {
            let index = usize::try_from(rest % 20).unwrap_or_default();
            rest /= 20;
            ALPHABET.get(index).copied().unwrap_or_default()
        }))
    }

    /// Parses a code as users type it: in any letter case, with spaces, hyphens and the like anywhere. Returns `None`
    /// if it cannot be a code.
    #[must_use]
    pub fn parse(input: &str) -> Option<Self> {
        if input.chars().nth(MAX_INPUT_CHARS).is_some() {
            return None;
        }
        let to_ascii = |c: char| match c {
            '\u{ff21}'..='\u{ff5a}' => char::from_u32(u32::from(c) - FULL_WIDTH_OFFSET).unwrap_or(c),
            _ => c,
        };
        let letters = input.chars().map(to_ascii).filter(|c| c.is_alphanumeric()).map(|c| c.to_ascii_uppercase());
        let letters: Option<Vec<u8>> =
            letters.map(|c| u8::try_from(c).ok().filter(|byte| ALPHABET.contains(byte))).collect();
        letters?.try_into().ok().map(Self)
    }

    pub(super) fn to_bytes(self) -> Vec<u8> {
        self.0.to_vec()
    }

    pub(super) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().ok().map(Self)
    }
}

impl fmt::Display for UserCode {
    /// Writes the code in two halves for readability.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, template) in self.0.into_iter().enumerate() {
            if index == LEN / 2 {
                f.write_str("-")?;
            }
            write!(f, "{}", char::from(template))?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn code_parses_however_it_is_typed() {
        let code = UserCode(*b"WDJBMJHT");
        assert_eq!(code.to_string(), "WDJB-MJHT");
        for input in [
            "WDJB-MJHT",
            "wdjbmjht",
            " WDJB MJHT\n",
            "W D J B - M J H T",
            "wdjb\u{2011}mjht",
            "WDJB\u{200b}–MJHT.",
            "\u{ff37}\u{ff24}\u{ff2a}\u{ff22}mjht",
        ] {
            assert_eq!(UserCode::parse(input), Some(code), "{input}");
        }
        for bad in ["", "WDJB", "WDJB-MJHTT", "WDJB-MJHA", "WDJB-MJH1", "WDJB-MJHÄ", "ſDJB-MJHT", &"W ".repeat(40)] {
            assert_eq!(UserCode::parse(bad), None, "{bad}");
        }
    }

    proptest! {
        #[test]
        fn random_code_round_trips(random: [u8; LEN]) {
            let code = UserCode::from_random(random);
            prop_assert_eq!(UserCode::parse(&code.to_string()), Some(code));
            prop_assert_eq!(UserCode::from_bytes(&code.to_bytes()), Some(code));
        }

        #[test]
        fn parsing_never_panics(text in ".{0,80}") {
            let _ = UserCode::parse(&text);
        }
    }
}
