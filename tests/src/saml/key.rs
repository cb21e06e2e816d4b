//! Keys, and what `xmlsec1` does with them.

use std::fs;

use anyhow::Result;
use rcgen::{CertificateParams, KeyPair, PKCS_RSA_SHA256, SignatureAlgorithm};
use tempfile::TempDir;

use crate::tools;

/// The elements whose attribute `ID` a signature may refer to.
const WITH_ID: [&str; 5] = ["Assertion", "Response", "LogoutRequest", "EntitiesDescriptor", "EntityDescriptor"];

/// Whether `xmlsec1` is there.
#[must_use]
pub fn is_installed() -> bool {
    tools::missing(&["xmlsec1"]).is_empty()
}

/// Runs it among these files; the document that it writes, without its declaration.
fn xmlsec1(files: &[(&str, &str)], words: &str) -> Result<String> {
    let folder = TempDir::with_prefix("woad-xmlsec-")?;
    files.iter().try_for_each(|(name, content)| fs::write(folder.path().join(name), content))?;
    let written = tools::line(&format!("xmlsec1 {}", words.replace('@', &format!("{}/", folder.path().display()))))?;
    Ok(written.split_once("?>").map_or(written.as_str(), |(_, rest)| rest).trim().to_owned())
}

/// A signature of the element with this id, yet to be [made](SamlKey::sign), as Shibboleth writes them.
#[must_use]
pub fn signature(id: &str) -> String {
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

/// An element as `EncryptedData` for the key of a certificate in PEM. The cipher is named as in `aes128-gcm`, and the transport of
/// its key as in `rsa-oaep-mgf1p`.
///
/// # Errors
/// When `xmlsec1` fails.
pub fn encrypted(element: &str, certificate: &str, (cipher, transport): (&str, &str)) -> Result<String> {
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
    xmlsec1(
        &files,
        &format!("--encrypt --pubkey-cert-pem @certificate --session-key aes-{bits} --binary-data @plain @template"),
    )
}

/// A key with its certificate, both in PEM.
#[derive(Clone)]
pub struct SamlKey {
    /// The private key.
    pub key: String,
    /// Signed by that key.
    pub certificate: String,
}

impl SamlKey {
    /// A new RSA key.
    ///
    /// # Errors
    /// When the crypto provider fails.
    pub fn new() -> Result<Self> {
        Self::of(&PKCS_RSA_SHA256, 2100)
    }

    /// One of any kind, whose certificate ends when a year begins.
    ///
    /// # Errors
    /// When the crypto provider fails.
    pub fn of(algorithm: &'static SignatureAlgorithm, year: i32) -> Result<Self> {
        let (key, mut parameters) = (KeyPair::generate_for(algorithm)?, CertificateParams::default());
        parameters.not_after = rcgen::date_time_ymd(year, 1, 1);
        Ok(Self { certificate: parameters.self_signed(&key)?.pem(), key: key.serialize_pem() })
    }

    /// Both in one text.
    #[must_use]
    pub fn pair(&self) -> String {
        format!("{}{}", self.key, self.certificate)
    }

    /// Makes the first [`signature`] in a document.
    ///
    /// # Errors
    /// When `xmlsec1` fails.
    pub fn sign(&self, document: &str) -> Result<String> {
        let ids = WITH_ID.map(|name| format!("--id-attr:ID {name}")).join(" ");
        let files = [("key", self.key.as_str()), ("certificate", &self.certificate), ("document", document)];
        xmlsec1(&files, &format!("--sign --privkey-pem @key,@certificate {ids} @document"))
    }
}
