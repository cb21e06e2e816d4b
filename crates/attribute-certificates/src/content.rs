//! The content of an attribute certificate.

/// The content of an attribute certificate to be signed. The caller must already have checked that the user holds these
/// groups, roles and attributes.
#[derive(Clone, Copy, Debug)]
pub struct AttributeCertificateContent<'a> {
    /// The DER-encoded subject of the user's certificate. It is never the subject of a proxy, and never the
    /// certificate's issuer (which RFC 5755 requires, but Java sites reject).
    pub holder: &'a [u8],
    /// The serial number of the user's certificate, as encoded in its DER.
    pub holder_serial: &'a [u8],
    /// The policy authority, `VO://HOST:PORT`. Sites look for the file `VO/HOST.lsc`.
    pub policy_authority: &'a str,
    /// Groups and roles. Sites use the first one to choose the user's account.
    pub fqans: &'a [String],
    /// Additional attributes of the user.
    pub attributes: &'a [GenericAttribute],
    /// The only hosts that may accept the certificate. Empty means any host.
    pub targets: &'a [String],
    /// The serial number of the attribute certificate.
    pub serial: SerialNumber,
    /// The start of the validity period, in seconds since the Unix epoch.
    pub not_before: i64,
    /// The end of the validity period, in seconds since the Unix epoch.
    pub not_after: i64,
}

/// An attribute other than a group or role, such as `nickname`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GenericAttribute {
    /// The attribute's name.
    pub name: String,
    /// The attribute's value.
    pub value: String,
    /// The VO or group that the attribute applies to.
    pub qualifier: String,
}

/// The serial number of an attribute certificate: a positive 16-byte integer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SerialNumber(pub(crate) [u8; 16]);

impl SerialNumber {
    /// Creates a serial number from random bytes, overwriting their two highest bits.
    #[must_use]
    pub const fn from_random(mut bytes: [u8; 16]) -> Self {
        let [first, ..] = &mut bytes;
        *first = *first & 0x3f | 0x40;
        Self(bytes)
    }

    /// Returns the number in decimal, as a proxy's subject has it.
    #[must_use]
    pub fn to_decimal(self) -> String {
        u128::from_be_bytes(self.0).to_string()
    }
}

impl std::fmt::Display for SerialNumber {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02X}"))
    }
}
