//! The built book, in memory: no request names a file on the disk, and nothing is left there when the server ends.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

use axum::http::Uri;
use course::checkout::relative;
use system::Failure;

use crate::paths::decoded;

/// The files of a built book by their paths, with `/` between the parts.
#[derive(Debug)]
pub struct Files(BTreeMap<String, Vec<u8>>);

impl Files {
    /// Reads the book that was built into `folder`, and adds what only a served one needs.
    ///
    /// # Errors
    /// If there is no book there.
    pub fn read(folder: &Path) -> Result<Files, Failure> {
        let own = [("served.css", include_str!("served.css")), ("served.js", include_str!("served.js"))];
        let mut files = Files(own.into_iter().map(|(name, text)| (name.to_owned(), text.into())).collect());
        let read = files.add(folder, folder);
        read.map_err(|error| Failure::new(format!("The book that was just built can't be read: {error}.")))?;
        if files.get("index.html").is_none() {
            return Err(Failure::new(
                "The book could not be built; the lines above say why.\n\n\
                 `git status` shows what was changed in the lessons.",
            ));
        }
        Ok(files)
    }

    fn add(&mut self, root: &Path, folder: &Path) -> io::Result<()> {
        for entry in fs::read_dir(folder)? {
            let path = entry?.path();
            if path.is_dir() {
                self.add(root, &path)?;
            } else {
                self.0.insert(relative(root, &path), fs::read(&path)?);
            }
        }
        Ok(())
    }

    pub(crate) fn get(&self, path: &str) -> Option<&[u8]> {
        self.0.get(path).map(Vec::as_slice)
    }
}

/// The path of the file that a request asks for.
pub(crate) fn path_of(uri: &Uri) -> String {
    match uri.path().trim_start_matches('/') {
        "" => "index.html".to_owned(),
        path => decoded(path),
    }
}

/// The media type of a file of the book or of a story.
pub(crate) fn media_type(path: &str) -> &'static str {
    match path.rsplit('.').next().unwrap_or_default().to_ascii_lowercase().as_str() {
        "html" => "text/html; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "js" => "text/javascript; charset=utf-8",
        "json" => "application/json",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "jpg" | "jpeg" => "image/jpeg",
        "gif" => "image/gif",
        "webp" => "image/webp",
        "pdf" => "application/pdf",
        "wasm" => "application/wasm",
        "woff2" => "font/woff2",
        _ => "text/plain; charset=utf-8",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_names_its_file_as_a_browser_encodes_it() {
        let path = path_of(&Uri::from_static("/lectures/%C3%9Cbung%20%231.SVG?a=b"));
        assert_eq!((path.as_str(), media_type(&path)), ("lectures/Übung #1.SVG", "image/svg+xml"));
        assert_eq!(path_of(&Uri::from_static("/")), "index.html");
    }
}
