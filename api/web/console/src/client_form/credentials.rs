//! The page with an application's new secret, which is shown this once.

use askama::Template;
use askama::filters::Safe;
use woad_identity::client::ClientSecret;
use woad_ui::shell::Shell;

/// See the module's documentation.
#[derive(Template)]
#[template(path = "client_credentials.html")]
pub(crate) struct Credentials {
    /// The frame; its outcome says what was done.
    pub(crate) shell: Shell,
    /// The page's name, as a browser shows it.
    pub(crate) title: String,
    /// Its heading.
    pub(crate) heading: Safe<String>,
    /// The application's id.
    pub(crate) id: String,
    /// Its secret; `None`: it has none.
    pub(crate) secret: Option<ClientSecret>,
    /// By which address applications find this realm.
    pub(crate) issuer: String,
    /// Where whoever has copied all that goes on.
    pub(crate) onwards: String,
}
