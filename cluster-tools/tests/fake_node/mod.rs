//! A fake operations socket with canned responses.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::thread;

use tempfile::TempDir;

/// The requests received, each as its request line without the HTTP version, and its body.
type RequestLog = Arc<Mutex<Vec<(String, String)>>>;

/// A response's headers, status and body.
type CannedResponse = (String, u16, String);

pub(crate) struct FakeNode {
    _dir: TempDir,
    socket: PathBuf,
    request_log: RequestLog,
}

impl FakeNode {
    /// Starts a node that gives the same response to every request.
    pub(crate) fn with_response(status: u16, body: &str) -> Self {
        Self::with_responses(&[(status, body)])
    }

    /// Starts a node that gives these responses in order, and then repeats the last one.
    pub(crate) fn with_responses(responses: &[(u16, &str)]) -> Self {
        Self::start(responses.iter().map(|(status, body)| Some((String::new(), *status, (*body).to_owned()))).collect())
    }

    /// Starts a node that gives the same response to every request, from a state that is this many seconds old.
    pub(crate) fn with_stale_response(seconds: u64, body: &str) -> Self {
        Self::start(vec![Some((format!("age: {seconds}\r\n"), 200, body.to_owned()))])
    }

    /// Starts a node that reads requests and closes the connection without responding.
    pub(crate) fn without_response() -> Self {
        Self::start(vec![None])
    }

    fn start(responses: Vec<Option<CannedResponse>>) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let socket = dir.path().join("woad.sock");
        let listener = UnixListener::bind(&socket).unwrap();
        let request_log = RequestLog::default();
        let log = Arc::clone(&request_log);
        thread::spawn(move || {
            for (index, stream) in listener.incoming().enumerate() {
                let response = responses.get(index).or(responses.last()).unwrap();
                serve_request(stream.unwrap(), response.as_ref(), &log);
            }
        });
        Self { _dir: dir, socket, request_log }
    }

    pub(crate) fn socket(&self) -> &Path {
        &self.socket
    }

    pub(crate) fn requests(&self) -> Vec<String> {
        self.request_log.lock().unwrap().iter().map(|(line, _)| line.clone()).collect()
    }

    pub(crate) fn bodies(&self) -> Vec<String> {
        self.request_log.lock().unwrap().iter().map(|(_, body)| body.clone()).collect()
    }
}

fn serve_request(mut stream: UnixStream, response: Option<&CannedResponse>, request_log: &RequestLog) {
    let mut reader = BufReader::new(stream.try_clone().unwrap());
    let mut start = String::new();
    reader.read_line(&mut start).unwrap();
    let mut length = 0;
    loop {
        let mut line = String::new();
        reader.read_line(&mut line).unwrap();
        if line.trim().is_empty() {
            break;
        }
        if let Some(value) = line.to_ascii_lowercase().strip_prefix("content-length:") {
            length = value.trim().parse().unwrap();
        }
    }
    let mut body = vec![0; length];
    reader.read_exact(&mut body).unwrap();
    let line = start.trim().trim_end_matches(" HTTP/1.1").to_owned();
    request_log.lock().unwrap().push((line, String::from_utf8(body).unwrap()));
    if let Some((headers, status, body)) = response {
        let length = body.len();
        let head = format!(
            "HTTP/1.1 {status} x\r\ncontent-type: application/json\r\ncontent-length: {length}\r\n{headers}\r\n"
        );
        stream.write_all(head.as_bytes()).and_then(|()| stream.write_all(body.as_bytes())).unwrap();
    }
}
