//! Client authentication credentials (RFC 6749 §2.3).
//!
//! Credentials are only parsed here, not verified. An operation passes them to the domain within its own view or
//! transaction, so that the client and its state are read with the freshness that the operation needs.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use http::HeaderMap;
use http::header::AUTHORIZATION;
use woad_identity::clients::client::{
    ASSERTION_TYPE, Assertion, AssertionError, AuthMethod, ClientCertificate, ClientProof, FetchedKeys,
    PresentedCredentials,
};
use woad_identity::clients::workload::WorkloadToken;

use crate::error::{OAuthError, OAuthErrorCode};
use crate::form::{Form, decode};
use crate::limits::MAX_BASIC_BYTES;

/// Client credentials as presented. They cannot be printed.
#[derive(Clone, PartialEq, Eq)]
pub struct Credentials {
    /// The claimed client ID.
    pub client_id: String,
    /// The client secret. A public client sends none.
    pub secret: Option<String>,
    /// The authentication method that was used.
    pub method: AuthMethod,
    /// The proof of key possession, presented instead of a secret.
    pub(crate) proof: Option<Box<KeyProof>>,
    /// The credentials of the Basic header without form decoding, if they differ from the decoded ones.
    pub(crate) undecoded_basic: Option<Box<Self>>,
}

/// A proof that a client holds a private key.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum KeyProof {
    /// A signed assertion, with the keys that the client publishes, if any.
    Assertion(Assertion, Option<FetchedKeys>),
    /// A platform's token for a workload, with the keys that the platform publishes, if any.
    Workload(WorkloadToken, Option<FetchedKeys>),
    /// The connection's client certificate.
    Certificate(ClientCertificate, Option<FetchedKeys>),
}

/// Missing or malformed client credentials.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CredentialsError {
    /// No credentials were presented, or they are of an unsupported kind.
    #[error("Client authentication is required")]
    Missing,
    /// The value after `Basic` is not a pair of ID and secret.
    #[error("Malformed client credentials")]
    Malformed,
    /// More than one authentication method was used.
    #[error("More than one client authentication method in the request")]
    MultipleMethods,
    /// The form specifies a different client. The message is INDIGO's.
    #[error("Given client ID does not match authenticated client")]
    ClientIdMismatch,
    /// A workload's token does not identify its client.
    #[error("client_id is required with a workload's token")]
    ClientIdMissing,
    /// See [`AssertionError`].
    #[error(transparent)]
    InvalidAssertion(#[from] AssertionError),
}

impl From<CredentialsError> for OAuthError {
    fn from(error: CredentialsError) -> Self {
        let code = match error {
            CredentialsError::MultipleMethods => OAuthErrorCode::InvalidRequest,
            CredentialsError::Missing
            | CredentialsError::Malformed
            | CredentialsError::ClientIdMismatch
            | CredentialsError::ClientIdMissing
            | CredentialsError::InvalidAssertion(_) => OAuthErrorCode::InvalidClient,
        };
        Self::new(code, error.to_string())
    }
}

impl Credentials {
    /// Extracts the credentials from the `Authorization` header or from the form, which may contain an assertion.
    /// Header and form may both be present if they agree, since some clients always send both. A form with only a
    /// `client_id` indicates a public client (RFC 6749 §3.2.1), and so does an empty secret (§2.3.1).
    ///
    /// # Errors
    /// See [`CredentialsError`].
    pub fn from_request(headers: &HeaderMap, form: &Form) -> Result<Self, CredentialsError> {
        let assertion = form.has("client_assertion") || form.has("client_assertion_type");
        let id = form.get("client_id");
        let secret = form.get("client_secret");
        let Some(header) = headers.get(AUTHORIZATION) else {
            return match (id, secret) {
                (_, Some(_)) if assertion => Err(CredentialsError::MultipleMethods),
                (id, None) if assertion => Self::from_assertion(id, form),
                (Some(id), secret) => {
                    let secret = secret.map(str::to_owned);
                    Ok(Self::new(id.to_owned(), secret, AuthMethod::ClientSecretPost))
                }
                (None, _) => Err(CredentialsError::Missing),
            };
        };
        if assertion {
            return Err(CredentialsError::MultipleMethods);
        }
        let candidates = parse_basic(header.as_bytes())?.into_iter().flatten();
        let mut matching_id = candidates.filter(|candidate| id.is_none_or(|id| id == candidate.client_id)).peekable();
        if matching_id.peek().is_none() {
            return Err(CredentialsError::ClientIdMismatch);
        }
        let mut matching =
            matching_id.filter(|candidate| secret.is_none_or(|secret| candidate.secret.as_deref() == Some(secret)));
        let first = matching.next().ok_or(CredentialsError::MultipleMethods)?;
        Ok(Self { undecoded_basic: matching.next().map(Box::new), ..first })
    }

    /// Creates credentials. Without a secret, they are those of a public client.
    fn new(client_id: String, secret: Option<String>, method: AuthMethod) -> Self {
        let method = if secret.is_some() { method } else { AuthMethod::None };
        Self { client_id, secret, method, proof: None, undecoded_basic: None }
    }

    /// Extracts a client assertion from the form (RFC 7521 §4.2).
    fn from_assertion(id: Option<&str>, form: &Form) -> Result<Self, CredentialsError> {
        if form.get("client_assertion_type") != Some(ASSERTION_TYPE) {
            return Err(AssertionError::WrongType.into());
        }
        let text = form.get("client_assertion").ok_or(CredentialsError::Missing)?;
        let assertion = match Assertion::parse(text) {
            Ok(assertion) => assertion,
            Err(error) => return Self::from_workload_token(id, WorkloadToken::parse(text).ok_or(error)?),
        };
        if id.is_some_and(|id| id != assertion.client_id()) {
            return Err(CredentialsError::ClientIdMismatch);
        }
        let client_id = assertion.client_id().to_owned();
        let method = assertion.alg().method();
        let proof = Some(Box::new(KeyProof::Assertion(assertion, None)));
        Ok(Self { client_id, secret: None, method, proof, undecoded_basic: None })
    }

    fn from_workload_token(id: Option<&str>, token: WorkloadToken) -> Result<Self, CredentialsError> {
        let client_id = id.ok_or(CredentialsError::ClientIdMissing)?.to_owned();
        let proof = Some(Box::new(KeyProof::Workload(token, None)));
        Ok(Self { client_id, secret: None, method: AuthMethod::WorkloadIdentity, proof, undecoded_basic: None })
    }

    /// Returns whether the credentials were sent in `client_assertion`.
    pub(crate) fn has_assertion(&self) -> bool {
        matches!(self.proof.as_deref(), Some(KeyProof::Assertion(..) | KeyProof::Workload(..)))
    }

    /// Returns the client assertion, which has not been verified.
    #[must_use]
    pub fn assertion(&self) -> Option<&Assertion> {
        if let Some(KeyProof::Assertion(assertion, _)) = self.proof.as_deref() { Some(assertion) } else { None }
    }

    /// Returns whether the credentials are single-use, so that the operation must record their use.
    #[must_use]
    pub fn is_single_use(&self) -> bool {
        matches!(self.proof.as_deref(), Some(KeyProof::Assertion(..)))
    }

    /// Returns whether the credentials consist only of a client ID.
    pub(crate) const fn is_id_only(&self) -> bool {
        self.secret.is_none() && self.proof.is_none()
    }

    /// Returns whether the client authenticates with the connection's certificate.
    pub(crate) fn has_certificate(&self) -> bool {
        matches!(self.proof.as_deref(), Some(KeyProof::Certificate(..)))
    }

    /// Converts the credentials to the form that the domain expects.
    #[must_use]
    pub fn to_presented(&self) -> PresentedCredentials<'_> {
        let proof = match (self.proof.as_deref(), &self.secret) {
            (Some(KeyProof::Assertion(assertion, fetched)), _) => ClientProof::Assertion(assertion, fetched.as_ref()),
            (Some(KeyProof::Certificate(certificate, fetched)), _) => {
                ClientProof::Certificate(certificate, fetched.as_ref())
            }
            (Some(KeyProof::Workload(token, fetched)), _) => ClientProof::Workload(token, fetched.as_ref()),
            (None, Some(secret)) => ClientProof::Secret(secret, self.method),
            (None, None) => ClientProof::None,
        };
        PresentedCredentials { client_id: &self.client_id, proof }
    }
}

/// Parses a Basic header in two ways: form-decoded, as RFC 6749 §2.3.1 requires, and literally, as most clients intend.
/// Returns at least one candidate, and both only if they differ.
fn parse_basic(value: &[u8]) -> Result<[Option<Credentials>; 2], CredentialsError> {
    let malformed = CredentialsError::Malformed;
    if value.len() > MAX_BASIC_BYTES {
        return Err(malformed);
    }
    let (scheme, encoded) = value.split_at_checked(6).ok_or(CredentialsError::Missing)?;
    if !scheme.eq_ignore_ascii_case(b"basic ") {
        return Err(CredentialsError::Missing);
    }
    let pair = STANDARD.decode(encoded.trim_ascii()).map_err(|_| malformed)?;
    let colon = pair.iter().position(|byte| *byte == b':').ok_or(malformed)?;
    let id = pair.get(..colon).unwrap_or_default();
    let secret = pair.get(colon + 1..).unwrap_or_default();
    let decoded = if pair.iter().any(|byte| matches!(byte, b'+' | b'%')) {
        // Client IDs never contain spaces, so the sender left the `+` unencoded, as many do.
        let plus = id.contains(&b'+');
        let id = decode(id).ok().map(|id| if plus { id.into_iter().map(restore_plus).collect() } else { id });
        id.zip(decode(secret).ok()).and_then(|(id, secret)| build_basic_credentials(id, secret))
    } else {
        None
    };
    let literal =
        build_basic_credentials(id.to_vec(), secret.to_vec()).filter(|candidate| decoded.as_ref() != Some(candidate));
    let candidates = [decoded, literal];
    if candidates.iter().all(Option::is_none) { Err(malformed) } else { Ok(candidates) }
}

const fn restore_plus(byte: u8) -> u8 {
    if byte == b' ' { b'+' } else { byte }
}

fn build_basic_credentials(id: Vec<u8>, secret: Vec<u8>) -> Option<Credentials> {
    let id = String::from_utf8(id).ok()?;
    let secret = String::from_utf8(secret).ok()?;
    let is_valid = !id.is_empty() && !id.chars().chain(secret.chars()).any(char::is_control);
    let secret = Some(secret).filter(|secret| !secret.is_empty());
    is_valid.then(|| Credentials::new(id, secret, AuthMethod::ClientSecretBasic))
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::HeaderValue;
    use proptest::prelude::*;

    fn parse(authorization: Option<&[u8]>, form: &str) -> Result<(String, String, AuthMethod), CredentialsError> {
        let mut headers = HeaderMap::new();
        if let Some(value) = authorization {
            headers.insert(AUTHORIZATION, HeaderValue::from_bytes(value).unwrap());
        }
        let credentials = Credentials::from_request(&headers, &Form::parse(form.as_bytes()).unwrap())?;
        Ok((credentials.client_id, credentials.secret.unwrap_or_default(), credentials.method))
    }

    fn header(pair: &[u8]) -> Vec<u8> {
        format!("Basic {}", STANDARD.encode(pair)).into_bytes()
    }

    #[test]
    fn basic_and_form_credentials_are_parsed() {
        let basic_credentials =
            |id: &str, secret: &str| Ok((id.to_owned(), secret.to_owned(), AuthMethod::ClientSecretBasic));
        assert_eq!(parse(Some(&header(b"a:b")), ""), basic_credentials("a", "b"));
        assert_eq!(parse(Some(&header(b"a:b:c")), ""), basic_credentials("a", "b:c"));
        assert_eq!(parse(Some(&header(b"host%3Ase.org:x%2By+z")), ""), basic_credentials("host:se.org", "x+y z"));
        for id in [&b"a+b:c"[..], b"a%2Bb:c"] {
            assert_eq!(parse(Some(&header(id)), "client_id=a%2Bb"), basic_credentials("a+b", "c"));
        }
        assert_eq!(parse(Some(&header(b"a:b")), "client_id=a"), basic_credentials("a", "b"));
        assert_eq!(parse(Some(&[b"basic  ".as_slice(), b"YTpi"].concat()), ""), basic_credentials("a", "b"));
        assert_eq!(parse(Some(&header(b"a:b")), "client_id=a&client_secret=b"), basic_credentials("a", "b"));
        assert_eq!(
            parse(Some(&header(b"a%zz:b%00")), ""),
            basic_credentials("a%zz", "b%00"),
            "invalid percent-encoding is taken literally"
        );
        let post = Ok(("a".to_owned(), "b".to_owned(), AuthMethod::ClientSecretPost));
        assert_eq!(parse(None, "client_id=a&client_secret=b"), post);
        let public_credentials = || Ok(("a".to_owned(), String::new(), AuthMethod::None));
        assert_eq!(parse(None, "client_id=a"), public_credentials());
        assert_eq!(parse(None, "client_id=a&client_secret="), public_credentials());
        assert_eq!(parse(Some(&header(b"a:")), ""), public_credentials());
        assert_eq!(parse(Some(&header(b"a:")), "client_id=a"), public_credentials());
    }

    #[test]
    fn ambiguous_basic_header_yields_both_readings() {
        let parse_candidates = |pair: &[u8]| {
            let found = parse_basic(&header(pair)).unwrap();
            found
                .into_iter()
                .flatten()
                .map(|credentials| (credentials.client_id, credentials.secret.unwrap_or_default()))
                .collect::<Vec<_>>()
        };
        let pair = |id: &str, secret: &str| (id.to_owned(), secret.to_owned());
        assert_eq!(parse_candidates(b"a:b"), [pair("a", "b")]);
        assert_eq!(parse_candidates(b"a+b:c"), [pair("a+b", "c")]);
        assert_eq!(parse_candidates(b"a+b:c%2B"), [pair("a+b", "c+"), pair("a+b", "c%2B")]);
        assert_eq!(parse_candidates(b"a:b+c%41"), [pair("a", "b cA"), pair("a", "b+c%41")]);
    }

    #[test]
    fn invalid_credentials_are_rejected() {
        use CredentialsError::{ClientIdMismatch, InvalidAssertion, Malformed, Missing, MultipleMethods};
        let valid_header = header(b"a:b");
        let oversized_header = header(&[b'x'; MAX_BASIC_BYTES]);
        let table: [(Option<&[u8]>, &str, CredentialsError); 16] = [
            (None, "", Missing),
            (None, "client_secret=b", Missing),
            (None, "client_id=a&client_assertion=x", InvalidAssertion(AssertionError::WrongType)),
            (None, "client_assertion_type=urn:ietf:params:oauth:client-assertion-type:jwt-bearer", Missing),
            (None, "client_id=a&client_secret=b&client_assertion=x", MultipleMethods),
            (Some(b"Bearer abc"), "", Missing),
            (Some(b""), "", Missing),
            (Some(&valid_header), "client_secret=c", MultipleMethods),
            (Some(&header(b"a:")), "client_id=a&client_secret=b", MultipleMethods),
            (Some(&valid_header), "client_assertion=x", MultipleMethods),
            (Some(&valid_header), "client_id=c", ClientIdMismatch),
            (Some(b"Basic %%%"), "", Malformed),
            (Some(&header(b"nocolon")), "", Malformed),
            (Some(&header(b":secret")), "", Malformed),
            (Some(&header(b"\xff:b")), "", Malformed),
            (Some(&oversized_header), "", Malformed),
        ];
        for (authorization, form, error) in table {
            let excerpt = authorization.map(String::from_utf8_lossy);
            assert_eq!(parse(authorization, form), Err(error), "{excerpt:?} {form}");
        }
        assert_eq!(parse(Some(&header(b"a:b\0")), ""), Err(Malformed));
    }

    proptest! {
        /// Any value after `Basic` is either a pair of strings without control characters, or malformed.
        #[test]
        fn any_basic_value_is_a_pair_or_rejected(pair: Vec<u8>, raw: Vec<u8>) {
            for value in [header(&pair), [b"Basic ", raw.as_slice()].concat(), raw] {
                for found in parse_basic(&value).into_iter().flatten().flatten() {
                    prop_assert!(!found.client_id.is_empty());
                    prop_assert!(!found.client_id.chars().chain(found.secret.unwrap_or_default().chars()).any(char::is_control));
                }
            }
        }

        #[test]
        fn an_encoded_pair_comes_back(id in "[^\\p{Cc}]{1,40}", secret in "[^\\p{Cc}]{0,40}") {
            let encode = |text: &str| text.bytes().map(|byte| format!("%{byte:02x}")).collect::<Vec<_>>().concat();
            let found = parse_basic(&header(format!("{}:{}", encode(&id), encode(&secret)).as_bytes()));
            let found = found.map(|[decoded, plain]| decoded.or(plain).unwrap()).map(|found| (found.client_id, found.secret));
            prop_assert_eq!(found, Ok((id, Some(secret).filter(|secret| !secret.is_empty()))));
        }
    }
}
