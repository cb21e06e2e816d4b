//! PEM encoding (RFC 7468).

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use zeroize::Zeroizing;

/// The number of base64 characters per line.
const LINE_LENGTH: usize = 64;

/// Encodes DER as PEM with a label such as `CERTIFICATE` or `PRIVATE KEY`. The result is zeroized on drop.
#[must_use]
pub fn to_pem(label: &str, der: &[u8]) -> Zeroizing<String> {
    let text = Zeroizing::new(BASE64_STANDARD.encode(der));
    let boundary_len = 2 * ("-----BEGIN -----\n".len() + label.len());
    // Allocate the final size up front: growing the buffer would leave a partial copy of the key in freed memory.
    let mut out = Zeroizing::new(String::with_capacity(boundary_len + text.len() + text.len() / LINE_LENGTH + 1));
    out.extend(["-----BEGIN ", label, "-----"]);
    for (index, c) in text.char_indices() {
        if index % LINE_LENGTH == 0 {
            out.push('\n');
        }
        out.push(c);
    }
    out.extend(["\n-----END ", label, "-----\n"]);
    out
}

#[cfg(test)]
mod tests {
    use rustls_pki_types::pem::PemObject as _;
    use rustls_pki_types::{CertificateDer, PrivatePkcs8KeyDer};

    use super::*;

    #[test]
    fn pem_output_matches_openssl() {
        let key = include_str!("../../../tests/voms/pki/host.key.pem");
        let der = PrivatePkcs8KeyDer::from_pem_slice(key.as_bytes()).unwrap();
        assert_eq!(*to_pem("PRIVATE KEY", der.secret_pkcs8_der()), key);
        for length in [48, 49, 96] {
            let written = to_pem("CERTIFICATE", &vec![7; length]);
            assert_eq!(CertificateDer::from_pem_slice(written.as_bytes()).unwrap().len(), length);
        }
    }
}
