//! SAML keys, and signing and encryption with `xmlsec1`.

use std::fs;

use anyhow::Result;
use rcgen::{CertificateParams, KeyPair, PKCS_RSA_SHA256, SignatureAlgorithm};
use tempfile::TempDir;

use crate::tools;

/// The elements whose `ID` attribute a signature may refer to.
const SIGNABLE_ELEMENTS: [&str; 5] =
    ["Assertion", "Response", "LogoutRequest", "EntitiesDescriptor", "EntityDescriptor"];

/// Returns whether `xmlsec1` is installed.
#[must_use]
pub fn is_installed() -> bool {
    tools::find_missing(&["xmlsec1"]).is_empty()
}

/// Runs `xmlsec1` on these files, and returns the output document without its XML declaration.
fn run_xmlsec1(files: &[(&str, &str)], args: &str) -> Result<String> {
    let dir = TempDir::with_prefix("woad-xmlsec-")?;
    files.iter().try_for_each(|(name, content)| fs::write(dir.path().join(name), content))?;
    let output = tools::run_line(&format!("xmlsec1 {}", args.replace('@', &format!("{}/", dir.path().display()))))?;
    Ok(output.split_once("?>").map_or(output.as_str(), |(_, rest)| rest).trim().to_owned())
}

/// Returns a Shibboleth-style signature template for the element with this ID, to be filled in by [`SamlKey::sign`].
#[must_use]
pub fn signature_template(id: &str) -> String {
    format!(
        r##"<ds:Signature xmlns:ds="http://www.w3.org/2000/09/xmldsig#">
<ds:SignedInfo>
<ds:CanonicalizationMethod Algorithm="http://www.w3.org/2001/10/xml-exc-c14n#"/>
<ds:SignatureMethod Algorithm="http://www.w3.org/2001/04/xmldsig-more#rsa-sha256"/>
<ds:Reference URI="#{id}">
<ds:Transforms><ds:Transform Algorithm="http://www.w3.org/2000/09/xmldsig#enveloped-signature"/>
<ds:Transform Algorithm="http://www.w3.org/2001/10/xml-exc-c14n#">
<ec:InclusiveNamespaces xmlns:ec="http://www.w3.org/2001/10/xml-exc-c14n#" PrefixList="xsd"/></ds:Transform></ds:Transforms>
<ds:DigestMethod Algorithm="http://www.w3.org/2001/04/xmlenc#sha256"/><ds:DigestValue/>
</ds:Reference>
</ds:SignedInfo>
<ds:SignatureValue/><ds:KeyInfo><ds:X509Data/></ds:KeyInfo></ds:Signature>"##
    )
}

/// Encrypts an element as `EncryptedData` for the key of a PEM certificate. The cipher has a name like `aes128-gcm`,
/// and the key transport a name like `rsa-oaep-mgf1p`.
///
/// # Errors
/// When `xmlsec1` fails.
pub fn encrypt_element(element: &str, certificate: &str, cipher: &str, transport: &str) -> Result<String> {
    let family = if cipher.ends_with("gcm") { "2009/xmlenc11" } else { "2001/04/xmlenc" };
    let template = format!(
        r#"<EncryptedData xmlns="http://www.w3.org/2001/04/xmlenc#" Type="http://www.w3.org/2001/04/xmlenc#Element">
<EncryptionMethod Algorithm="http://www.w3.org/{family}#{cipher}"/>
<KeyInfo xmlns="http://www.w3.org/2000/09/xmldsig#"><EncryptedKey xmlns="http://www.w3.org/2001/04/xmlenc#">
<EncryptionMethod Algorithm="http://www.w3.org/2001/04/xmlenc#{transport}"/><CipherData><CipherValue/></CipherData>
</EncryptedKey></KeyInfo><CipherData><CipherValue/></CipherData></EncryptedData>"#
    );
    let bits = cipher.get(3..6).unwrap_or_default();
    let files = [("plain", element), ("certificate", certificate), ("template", &template)];
    run_xmlsec1(
        &files,
        &format!("--encrypt --pubkey-cert-pem @certificate --session-key aes-{bits} --binary-data @plain @template"),
    )
}

/// A key with its certificate, both in PEM.
#[derive(Clone)]
pub struct SamlKey {
    /// The private key.
    pub key: String,
    /// The self-signed certificate.
    pub certificate: String,
}

impl SamlKey {
    /// Generates an RSA key.
    ///
    /// # Errors
    /// When the crypto provider fails.
    pub fn new() -> Result<Self> {
        Self::generate(&PKCS_RSA_SHA256, 2100)
    }

    /// Generates a key for any algorithm, with a certificate that expires on 1 January of the given year.
    ///
    /// # Errors
    /// When the crypto provider fails.
    pub fn generate(algorithm: &'static SignatureAlgorithm, expiry_year: i32) -> Result<Self> {
        let key = KeyPair::generate_for(algorithm)?;
        let mut parameters = CertificateParams::default();
        parameters.not_after = rcgen::date_time_ymd(expiry_year, 1, 1);
        Ok(Self { certificate: parameters.self_signed(&key)?.pem(), key: key.serialize_pem() })
    }

    /// Returns the key and the certificate as one PEM text.
    #[must_use]
    pub fn combined_pem(&self) -> String {
        format!("{}{}", self.key, self.certificate)
    }

    /// Signs a document by filling in its first [`signature_template`].
    ///
    /// # Errors
    /// When `xmlsec1` fails.
    pub fn sign(&self, document: &str) -> Result<String> {
        let ids = SIGNABLE_ELEMENTS.map(|name| format!("--id-attr:ID {name}")).join(" ");
        let files = [("key", self.key.as_str()), ("certificate", &self.certificate), ("document", document)];
        run_xmlsec1(&files, &format!("--sign --privkey-pem @key,@certificate {ids} @document"))
    }
}
