//! Tests sending email to a server that the test starts on the loopback interface.

use std::sync::{Arc, Mutex};

use tokio::io::{AsyncBufReadExt as _, AsyncRead, AsyncWrite, AsyncWriteExt as _, BufReader};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

use crate::{Letter, MailFault, MailServer, MailSettings, Security};

/// Pairs of a command prefix and its reply. Other commands get 250. The message after `DATA` gets no reply unless there
/// is an entry for `.`.
type Answers = &'static [(&'static str, &'static str)];

/// Starts a mail server for one connection, and returns a client for it and a transcript of all that the server
/// receives.
async fn server(answers: Answers) -> (MailServer, Arc<Mutex<String>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let settings = MailSettings {
        host: "127.0.0.1".to_owned(),
        port: listener.local_addr().unwrap().port(),
        security: Security::None,
        login: None,
        from: "Example <iam@example.org>".to_owned(),
        authorities: None,
    };
    let told = Arc::new(Mutex::new(String::new()));
    let heard = Arc::clone(&told);
    tokio::spawn(async move {
        let (mut stream, _) = listener.accept().await.unwrap();
        stream.write_all(b"220 test\r\n").await.unwrap();
        serve(stream, answers, &heard).await;
    });
    (MailServer::new(settings).unwrap(), told)
}

/// Serves commands until the client disconnects or requests TLS. In the latter case, returns the connection.
async fn serve<S: AsyncRead + AsyncWrite + Unpin>(stream: S, answers: Answers, heard: &Mutex<String>) -> Option<S> {
    let mut stream = BufReader::new(stream);
    let (mut line, mut in_mail) = (String::new(), false);
    while stream.read_line(&mut line).await.unwrap_or(0) > 0 {
        heard.lock().unwrap().push_str(&line);
        let answer = answers.iter().find(|(command, _)| line.starts_with(command)).map(|(_, answer)| *answer);
        let answer = match (in_mail, line.as_str()) {
            (true, ".\r\n") => answer,
            (true, _) => Some(""),
            (false, "DATA\r\n") => answer.or(Some("354 go on")),
            (false, _) => answer.or(Some("250 fine")),
        };
        in_mail = (in_mail && line != ".\r\n") || answer == Some("354 go on");
        // If there is no reply, close the connection.
        let answer = answer?;
        if !answer.is_empty() {
            stream.write_all(format!("{answer}\r\n").as_bytes()).await.ok()?;
        }
        if line == "STARTTLS\r\n" {
            return Some(stream.into_inner());
        }
        line.clear();
    }
    None
}

fn letter(html: &str) -> Letter<'_> {
    Letter { id: "1-2", to: "ann@bücher.example", subject: "Grüße", text: "Hello\n.\nAnn", html }
}

async fn sent(answers: Answers) -> Result<String, MailFault> {
    server(answers).await.0.offer(&letter(""), || ()).await?.deliver().await
}

#[tokio::test]
async fn a_mail_arrives_as_it_was_written() {
    let (server, told) = server(&[(".", "250 2.0.0 queued")]).await;
    let answer = server.offer(&letter("<p>Hello</p>"), || ()).await.unwrap().deliver().await;
    assert_eq!(answer, Ok("250 2.0.0 queued".to_owned()));
    let told = told.lock().unwrap().clone();
    for part in [
        "EHLO example.org\r\n",
        "MAIL FROM:<iam@example.org>\r\n",
        "RCPT TO:<ann@xn--bcher-kva.example>\r\n",
        "Message-ID: <1-2@example.org>\r\n",
        "From: Example <iam@example.org>\r\n",
        "Subject: =?utf-8?b?R3LDvMOfZQ==?=\r\n",
        "Auto-Submitted: auto-generated\r\n",
        "Content-Type: text/html; charset=utf-8\r\n",
        "\r\nHello\r\n..\r\nAnn",
    ] {
        assert!(told.contains(part), "{part:?} is missing: {told}");
    }
}

#[tokio::test]
async fn each_refusal_says_whether_to_try_again() {
    let server = |text: &str| MailFault::Server(text.to_owned());
    let refused = |text: &str| MailFault::Refused(text.to_owned());
    assert_eq!(sent(&[("EHLO", "421 busy")]).await, Err(server("421 busy")));
    assert_eq!(sent(&[("MAIL", "550 not you")]).await, Err(server("550 not you")));
    assert_eq!(sent(&[("RCPT", "550 5.1.1 nobody")]).await, Err(refused("550 5.1.1 nobody")));
    assert_eq!(sent(&[("RCPT", "451 greylisted")]).await, Err(MailFault::Later("451 greylisted".to_owned())));
    assert_eq!(sent(&[(".", "554 spam")]).await, Err(refused("554 spam")));
    assert!(matches!(sent(&[]).await, Err(MailFault::Unanswered(_))), "it has the mail, and says nothing");
}

#[tokio::test]
async fn a_failure_counts_against_the_email_once_the_sender_is_accepted() {
    assert!(matches!(sent(&[("RCPT", "not SMTP")]).await, Err(MailFault::Later(_))));
    let hanging: [(Answers, bool); 2] = [(&[("MAIL", "")], false), (&[("RCPT", "")], true)];
    for (answers, is_email_at_fault) in hanging {
        let (server, received) = server(answers).await;
        let skip_timeout = async {
            while !received.lock().unwrap().contains(answers[0].0) {
                tokio::task::yield_now().await;
            }
            tokio::time::pause();
        };
        let letter = letter("");
        let (offered, ()) = tokio::join!(server.offer(&letter, || ()), skip_timeout);
        tokio::time::resume();
        let kind = if is_email_at_fault { MailFault::Later } else { MailFault::Server };
        assert_eq!(offered.err(), Some(kind("the mail server took longer than 30 s".to_owned())));
    }
}

/// The password is sent only over TLS, and only after the server's certificate has been verified.
#[tokio::test]
async fn a_login_is_for_the_right_server_alone() {
    const OPEN: Answers = &[("EHLO", "250-test\r\n250 STARTTLS"), ("STARTTLS", "220 go on")];
    const SECURE: Answers = &[("EHLO", "250-test\r\n250 AUTH PLAIN"), ("AUTH", "235 welcome"), (".", "250 kept")];
    let own = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let key = rustls_pki_types::PrivateKeyDer::Pkcs8(own.signing_key.serialize_der().into());
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let tls = rustls::ServerConfig::builder_with_provider(provider).with_safe_default_protocol_versions().unwrap();
    let tls = tls.with_no_client_auth().with_single_cert(vec![own.cert.der().clone()], key).unwrap();
    let tls = TlsAcceptor::from(Arc::new(tls));
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), own.cert.pem()).unwrap();

    for (security, is_known) in
        [(Security::Tls, true), (Security::StartTls, true), (Security::Tls, false), (Security::StartTls, false)]
    {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let settings = MailSettings {
            host: "127.0.0.1".to_owned(),
            port: listener.local_addr().unwrap().port(),
            security,
            login: Some(("iam".to_owned(), "s3cret".to_owned().into())),
            from: "iam@example.org".to_owned(),
            authorities: is_known.then(|| file.path().to_owned()),
        };
        let (tls, told) = (tls.clone(), Arc::new(Mutex::new(String::new())));
        let heard = Arc::clone(&told);
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            if security == Security::StartTls {
                stream.write_all(b"220 test\r\n").await.unwrap();
                let Some(open) = serve(stream, OPEN, &Mutex::default()).await else { return };
                stream = open;
            }
            let Ok(mut stream) = tls.accept(stream).await else { return };
            if security == Security::Tls {
                stream.write_all(b"220 test\r\n").await.unwrap();
            }
            serve(stream, SECURE, &heard).await;
        });
        let sent = match MailServer::new(settings).unwrap().offer(&letter(""), || ()).await {
            Ok(offered) => offered.deliver().await,
            Err(fault) => Err(fault),
        };
        let told = told.lock().unwrap().clone();
        if is_known {
            assert_eq!(sent, Ok("250 kept".to_owned()));
            assert!(told.contains("AUTH PLAIN AGlhbQBzM2NyZXQ=\r\n"), "{told}");
        } else {
            assert!(matches!(sent, Err(MailFault::Server(_))), "{sent:?}");
            assert_eq!(told, "", "{security:?}");
        }
    }
}

/// Offering an email does not deliver it.
#[tokio::test]
async fn an_offer_that_is_dropped_sends_nothing() {
    let (server, told) = server(&[]).await;
    drop(server.offer(&letter(""), || ()).await.unwrap());
    assert!(told.lock().unwrap().ends_with("DATA\r\n"));
}

#[test]
fn a_sender_is_a_mail_address() {
    let settings = |from: &str| MailSettings {
        host: "127.0.0.1".to_owned(),
        port: 25,
        security: Security::None,
        login: None,
        from: from.to_owned(),
        authorities: None,
    };
    assert!(MailServer::new(settings("iam@example.org")).is_ok());
    assert!(MailServer::new(settings("Example")).is_err());
}
