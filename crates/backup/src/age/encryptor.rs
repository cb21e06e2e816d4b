//! Streaming encryption.

use std::io::{self, Write};

use aws_lc_rs::aead::{Aad, LessSafeKey};
use aws_lc_rs::rand;
use zeroize::Zeroizing;

use super::{AgeError, AgeRecipient, CHUNK_BYTES, ChunkPosition, TAG_BYTES, chunk_nonce, header, payload_cipher};
use crate::key::CryptoError;

/// Encrypts the data written to it. Without a call to [`Encryptor::finish`], readers report the file as truncated.
pub(crate) struct Encryptor<W> {
    writer: W,
    key: LessSafeKey,
    /// The number of chunks written so far.
    counter: u64,
    chunk: Vec<u8>,
}

impl<W: Write> Encryptor<W> {
    /// Writes the header.
    pub(crate) fn new(mut writer: W, recipients: &[AgeRecipient]) -> io::Result<Self> {
        let to_crypto_error = |_| AgeError::Crypto(CryptoError);
        let mut file_key = Zeroizing::new([0; 16]);
        let mut nonce = [0; 16];
        rand::fill(file_key.as_mut()).map_err(to_crypto_error)?;
        rand::fill(&mut nonce).map_err(to_crypto_error)?;
        let header = header::write(&file_key, recipients).map_err(AgeError::from)?;
        let key = payload_cipher(&file_key, &nonce).map_err(AgeError::from)?;
        writer.write_all(header.as_bytes())?;
        writer.write_all(&nonce)?;
        Ok(Self { writer, key, counter: 0, chunk: Vec::with_capacity(CHUNK_BYTES + TAG_BYTES) })
    }

    pub(crate) fn get_ref(&self) -> &W {
        &self.writer
    }

    /// Writes the last chunk.
    pub(crate) fn finish(mut self) -> io::Result<W> {
        self.encrypt_chunk(ChunkPosition::Last)?;
        Ok(self.writer)
    }

    fn encrypt_chunk(&mut self, position: ChunkPosition) -> io::Result<()> {
        let nonce = chunk_nonce(self.counter, position);
        let sealed = self.key.seal_in_place_append_tag(nonce, Aad::empty(), &mut self.chunk);
        sealed.map_err(|_| AgeError::Crypto(CryptoError))?;
        self.writer.write_all(&self.chunk)?;
        self.chunk.clear();
        self.counter += 1;
        Ok(())
    }
}

impl<W: Write> Write for Encryptor<W> {
    fn write(&mut self, plaintext: &[u8]) -> io::Result<usize> {
        // Encrypt a full chunk only when more data follows: the last chunk may be full, but not empty.
        if self.chunk.len() == CHUNK_BYTES && !plaintext.is_empty() {
            self.encrypt_chunk(ChunkPosition::NotLast)?;
        }
        let accepted = plaintext.get(..CHUNK_BYTES - self.chunk.len()).unwrap_or(plaintext);
        self.chunk.extend_from_slice(accepted);
        Ok(accepted.len())
    }

    /// Flushes only the inner writer. Chunks have a fixed size, so a partial chunk cannot be written yet.
    fn flush(&mut self) -> io::Result<()> {
        self.writer.flush()
    }
}
