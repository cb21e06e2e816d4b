//! A TOTP authenticator app.

use std::time::{SystemTime, UNIX_EPOCH};

use aws_lc_rs::hmac;
use data_encoding::BASE32_NOPAD;

/// An authenticator app with one account.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthenticatorApp(Vec<u8>);

impl AuthenticatorApp {
    /// Creates an app from a base32 key, as a user would type it.
    #[must_use]
    pub fn new(key: &str) -> Self {
        Self(BASE32_NOPAD.decode(key.replace(' ', "").as_bytes()).unwrap())
    }

    /// Creates an app from the key shown on the page for a new factor. Returns `None` for any other page.
    #[must_use]
    pub fn from_page(html: &str) -> Option<Self> {
        let (_, rest) = html.split_once("id=\"seed\"")?.1.split_once('>')?;
        Some(Self::new(rest.split_once('<')?.0))
    }

    /// Returns the code at the given number of seconds after the Unix epoch.
    #[must_use]
    pub fn code_at(&self, seconds: u64) -> String {
        let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &self.0);
        let tag = hmac::sign(&key, &(seconds / 30).to_be_bytes());
        let offset = usize::from(tag.as_ref()[19] % 16);
        let number = u32::from_be_bytes(tag.as_ref()[offset..offset + 4].try_into().unwrap());
        format!("{:06}", number % (1 << 31) % 1_000_000)
    }

    /// Returns the code for the given number of time steps from now.
    #[must_use]
    pub fn code_in(&self, steps: u64) -> String {
        self.code_at(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs() + 30 * steps)
    }

    /// Extracts the recovery codes from a page.
    #[must_use]
    pub fn recovery_codes(html: &str) -> Vec<String> {
        html.split("<li><code>").skip(1).filter_map(|rest| Some(rest.split_once('<')?.0.to_owned())).collect()
    }
}
