//! The page that shows a client's new secret, this one time only.

use askama::Template;
use askama::filters::Safe;
use woad_identity::clients::client::ClientSecret;
use woad_ui::layout::PageLayout;

/// The page with a client's ID and new secret.
#[derive(Template)]
#[template(path = "client_credentials.html")]
pub(crate) struct ClientCredentialsPage {
    /// The page layout. Its outcome message reports what was done.
    pub(crate) layout: PageLayout,
    /// The browser title.
    pub(crate) title: String,
    /// The page heading.
    pub(crate) heading: Safe<String>,
    /// The client ID.
    pub(crate) id: String,
    /// The client secret; `None` if the client has none.
    pub(crate) secret: Option<ClientSecret>,
    /// The issuer URL by which clients discover this realm.
    pub(crate) issuer: String,
    /// The URL to continue to after copying the credentials.
    pub(crate) next: String,
}
