//! Detects the encoding of a text file.

use std::io::{self, Read as _};

use encoding_rs::{Encoding, WINDOWS_1252};
use zeroize::Zeroizing;

/// Decodes UTF-8 or UTF-16, and anything else as `fallback`, which defaults to Windows-1252. Returns the text, and the
/// encoding if it is not Unicode.
///
/// # Errors
/// When the text is invalid UTF-16, or is only partly UTF-8 and no `fallback` is given.
pub fn decode(
    bytes: &[u8],
    fallback: Option<&'static Encoding>,
) -> io::Result<(Zeroizing<String>, Option<&'static Encoding>)> {
    let mut unicode = Zeroizing::new(Vec::with_capacity(bytes.len()));
    woad_text_file::Utf8Reader::new(bytes).read_to_end(&mut unicode)?;
    let unicode = match String::from_utf8(std::mem::take(&mut *unicode)) {
        Ok(text) => return Ok((text.into(), None)),
        Err(error) => Zeroizing::new(error.into_bytes()),
    };
    // Decoding with another encoding would corrupt every name that is valid UTF-8.
    if fallback.is_none() && unicode.utf8_chunks().any(|chunk| !chunk.valid().is_ascii()) {
        return Err(io::Error::other(
            "is only partly UTF-8: save it as UTF-8, or specify its encoding with --encoding",
        ));
    }
    let encoding = fallback.unwrap_or(WINDOWS_1252);
    Ok((encoding.decode_without_bom_handling(&unicode).0.into_owned().into(), Some(encoding)))
}
