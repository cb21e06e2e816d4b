//! The SMTP client for the operator's mail server.

use std::error::Error as _;
use std::io;
use std::path::PathBuf;
use std::time::Duration;

use lettre::address::Envelope;
use lettre::message::Mailbox;
use lettre::transport::smtp::Error;
use lettre::transport::smtp::authentication::{Credentials, Mechanism};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt};
use lettre::transport::smtp::extension::{ClientId, Extension, MailParameter};
use tokio::sync::OnceCell;
use tokio::time::{Instant, timeout, timeout_at};
use zeroize::Zeroizing;

use super::{Letter, MailFault};

/// The connect timeout for each of the server's addresses.
const CONNECT: Duration = Duration::from_secs(5);
/// How long the server may take from the start of the connection until it is ready for the message.
const OFFER: Duration = Duration::from_secs(30);
/// How long the server may take to accept the message. Many servers scan it first.
const ACCEPT: Duration = Duration::from_secs(120);
/// How long to wait for the connection to close.
const QUIT: Duration = Duration::from_secs(2);

/// How a connection to a mail server is secured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Security {
    /// Implicit TLS from the start of the connection.
    Tls,
    /// TLS after `STARTTLS`. Nothing is sent if the upgrade fails.
    StartTls,
    /// No encryption.
    None,
}

/// The address and credentials of a mail server.
pub struct MailSettings {
    /// The server's host name, which must match its certificate.
    pub host: String,
    /// The server's port.
    pub port: u16,
    /// How the connection is secured.
    pub security: Security,
    /// The user name and password, or `None` if the server requires no authentication.
    pub login: Option<(String, Zeroizing<String>)>,
    /// The sender, such as `iam@example.org` or `Example <iam@example.org>`.
    pub from: String,
    /// A PEM file with CAs to trust in addition to the system's.
    pub authorities: Option<PathBuf>,
}

/// The sender is not a valid email address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("must be an email address, such as iam@example.org or Example <iam@example.org>")]
pub struct WrongSettings;

/// An SMTP client for the operator's mail server. It opens a new connection for each email.
pub struct MailServer {
    settings: MailSettings,
    from: Mailbox,
    hello: ClientId,
    tls: OnceCell<TlsParameters>,
}

/// An email that the server is ready to receive. If it is dropped, the email is not delivered.
pub struct Offered {
    connection: AsyncSmtpConnection,
    message: Vec<u8>,
}

impl MailServer {
    /// Creates the client without connecting.
    ///
    /// # Errors
    /// When the sender is not a valid email address.
    pub fn new(settings: MailSettings) -> Result<Self, WrongSettings> {
        let from: Mailbox = settings.from.parse().map_err(|_| WrongSettings)?;
        let hello = ClientId::Domain(from.email.domain().to_owned());
        Ok(Self { settings, from, hello, tls: OnceCell::new() })
    }

    /// Asks the server whether it accepts an email. On success, the server is waiting for the message. `on_reached` is
    /// called once the server has accepted the sender: any later delay or failure is specific to this email.
    ///
    /// # Errors
    /// See [`MailFault`]; never [`MailFault::Unanswered`].
    pub async fn offer(&self, letter: &Letter<'_>, on_reached: impl FnOnce()) -> Result<Offered, MailFault> {
        let (message, deadline) = (letter.message(&self.from)?, Instant::now() + OFFER);
        let late = || format!("the mail server took longer than {} s", OFFER.as_secs());
        let begun = timeout_at(deadline, self.begin_transaction(message.envelope())).await;
        let mut connection = begun.map_err(|_| MailFault::Server(late()))??;
        on_reached();
        // The server works, so a failure from here on counts against this email. Otherwise a few recipients at which the server
        // hangs would be retried without backoff, and occupy every connection.
        let name_recipients = async {
            for to in message.envelope().to() {
                connection.command(Rcpt::new(to.clone(), Vec::new())).await?;
            }
            connection.command(Data).await
        };
        timeout_at(deadline, name_recipients).await.map_err(|_| MailFault::Later(late()))?.map_err(of_mail)?;
        Ok(Offered { connection, message: message.formatted() })
    }

    /// Connects and sends `MAIL FROM`.
    async fn begin_transaction(&self, envelope: &Envelope) -> Result<AsyncSmtpConnection, MailFault> {
        let server = |error: Error| MailFault::Server(said(&error));
        let mut connection = self.connect().await?;
        let mut addresses = envelope.from().into_iter().chain(envelope.to());
        let is_ascii = addresses.all(|address| address.user().is_ascii() && address.domain().is_ascii());
        let options = if is_ascii {
            Vec::new()
        } else if connection.server_info().supports_feature(Extension::SmtpUtfEight) {
            vec![MailParameter::SmtpUtfEight]
        } else {
            return Err(MailFault::Refused("the mail server does not accept non-ASCII addresses".to_owned()));
        };
        connection.command(Mail::new(envelope.from().cloned(), options)).await.map_err(server)?;
        Ok(connection)
    }

    async fn connect(&self) -> Result<AsyncSmtpConnection, MailFault> {
        let MailSettings { host, port, security, login, .. } = &self.settings;
        let server = |error: Error| MailFault::Server(said(&error));
        let tls = match security {
            Security::None => None,
            _ => Some(self.tls.get_or_try_init(|| self.tls()).await?.clone()),
        };
        let (at_once, later) = if *security == Security::Tls { (tls, None) } else { (None, tls) };
        let to = (host.as_str(), *port);
        let connection = AsyncSmtpConnection::connect_tokio1(to, Some(CONNECT), &self.hello, at_once, None);
        let mut connection = connection.await.map_err(server)?;
        if let Some(tls) = later {
            connection.starttls(tls, &self.hello).await.map_err(server)?;
        }
        if let Some((user, password)) = login {
            let credentials = Credentials::new(user.clone(), password.as_str().to_owned());
            connection.auth(&[Mechanism::Plain, Mechanism::Login], &credentials).await.map_err(server)?;
        }
        Ok(connection)
    }

    /// Builds the TLS parameters. This happens on first use, because the system's CAs take some memory.
    async fn tls(&self) -> Result<TlsParameters, MailFault> {
        let (host, file) = (self.settings.host.clone(), self.settings.authorities.clone());
        let read = move || {
            let builder = TlsParameters::builder(host);
            let Some(file) = file else { return builder.build().map_err(|error| said(&error)) };
            let failed = |why: String| format!("{}: {why}", file.display());
            let pem = std::fs::read(&file).map_err(|error: io::Error| failed(error.to_string()))?;
            let own = Certificate::from_pem(&pem).map_err(|error| failed(said(&error)))?;
            builder.add_root_certificate(own).build().map_err(|error| failed(said(&error)))
        };
        let built = tokio::task::spawn_blocking(read).await.map_err(|error| MailFault::Server(error.to_string()))?;
        built.map_err(MailFault::Server)
    }
}

impl Offered {
    /// Sends the message and returns the server's confirmation.
    ///
    /// # Errors
    /// See [`MailFault`].
    pub async fn deliver(mut self) -> Result<String, MailFault> {
        let late = || MailFault::Unanswered(format!("the mail server did not respond within {} s", ACCEPT.as_secs()));
        let answer = timeout(ACCEPT, self.connection.message(&self.message)).await.map_err(|_| late())?;
        match answer {
            Ok(answer) => {
                // The email is delivered, regardless of how the connection ends.
                tokio::spawn(async move { timeout(QUIT, self.connection.quit()).await.map(drop) });
                Ok(format!("{} {}", answer.code(), answer.first_line().unwrap_or_default()))
            }
            Err(error) if error.status().is_none() => Err(MailFault::Unanswered(said(&error))),
            Err(error) => Err(of_mail(error)),
        }
    }
}

/// Classifies an error that is specific to this email as permanent or temporary.
#[expect(clippy::needless_pass_by_value, reason = "for `map_err`")]
fn of_mail(error: Error) -> MailFault {
    let text = said(&error);
    if error.is_permanent() { MailFault::Refused(text) } else { MailFault::Later(text) }
}

/// Returns the server's reply, or a description of the failure if there was no reply.
fn said(error: &Error) -> String {
    match (error.status(), error.source()) {
        (Some(code), Some(text)) => format!("{code} {text}"),
        _ => error.to_string(),
    }
}
