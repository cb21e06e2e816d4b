//! An outgoing email and its conversion to a MIME message.

use lettre::Address;
use lettre::message::header::{ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Mailbox, Message, MultiPart, SinglePart};
use url::Host;

use super::EmailDeliveryError;

/// An email to a single recipient.
#[derive(Clone, Copy)]
pub struct OutgoingEmail<'a> {
    /// The message ID. It is the same for every attempt, so that email clients show a duplicate only once.
    pub id: &'a str,
    /// The recipient's email address.
    pub to: &'a str,
    /// The subject line, not yet encoded for the header.
    pub subject: &'a str,
    /// The plain text body.
    pub text: &'a str,
    /// The HTML version of the body, or empty if there is none.
    pub html: &'a str,
    /// A PNG image that the HTML body shows, preceded by its `Content-ID` (RFC 2392).
    pub inline_png: Option<(&'a str, &'a [u8])>,
}

impl OutgoingEmail<'_> {
    pub(super) fn build_message(&self, from: &Mailbox) -> Result<Message, EmailDeliveryError> {
        let rejection = |reason: String| EmailDeliveryError::Rejected(reason);
        let to =
            parse_address(self.to).ok_or_else(|| rejection(format!("{} is not a valid email address", self.to)))?;
        let builder = Message::builder()
            .from(from.clone())
            .to(Mailbox::new(None, to))
            .subject(self.subject)
            .date_now()
            .message_id(Some(format!("<{}@{}>", self.id, from.email.domain())))
            // Prevents out-of-office replies (RFC 3834).
            .raw_header(HeaderValue::new(
                HeaderName::new_from_ascii_str("Auto-Submitted"),
                "auto-generated".to_owned(),
            ));
        let message = if self.html.is_empty() {
            builder.singlepart(SinglePart::plain(self.text.to_owned()))
        } else if let Some((content_id, png)) = self.inline_png {
            let png_type = ContentType::parse("image/png").map_err(|error| rejection(error.to_string()))?;
            let image = Attachment::new_inline(content_id.to_owned()).body(png.to_vec(), png_type);
            let html = MultiPart::related().singlepart(SinglePart::html(self.html.to_owned())).singlepart(image);
            builder
                .multipart(MultiPart::alternative().singlepart(SinglePart::plain(self.text.to_owned())).multipart(html))
        } else {
            builder.multipart(MultiPart::alternative_plain_html(self.text.to_owned(), self.html.to_owned()))
        };
        message.map_err(|error| rejection(error.to_string()))
    }
}

/// Parses an email address and converts its domain to ASCII, as mail servers require.
fn parse_address(text: &str) -> Option<Address> {
    let (user, domain) = text.rsplit_once('@')?;
    let domain = Host::parse(domain).ok()?.to_string();
    Address::new(user, domain).ok()
}
