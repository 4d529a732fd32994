"""The prompt_toolkit prompt: multi-line editing, history, completion and syntax highlighting."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterable
from typing import Final

from prompt_toolkit import PromptSession
from prompt_toolkit.application import get_app
from prompt_toolkit.completion import CompleteEvent, Completer, Completion
from prompt_toolkit.document import Document
from prompt_toolkit.filters import Condition
from prompt_toolkit.formatted_text import StyleAndTextTuples
from prompt_toolkit.formatted_text.utils import split_lines
from prompt_toolkit.history import History
from prompt_toolkit.key_binding import KeyBindings, KeyPressEvent
from prompt_toolkit.lexers import Lexer

from themis_cli.shell.completion import CompletionSource
from themis_cli.shell.history import HistoryFile
from themis_cli.shell.session import Session
from themis_cli.shell.statements import Token, is_complete, tokenize

__all__ = ["RichPrompt"]

_STYLES: Final = {"comment": "ansibrightblack", "text": "ansigreen", "bind": "ansicyan", "number": "ansimagenta"}
_KEYWORD: Final = "bold"
_DESCRIPTION_CHARS_MAX: Final = 100


class RichPrompt:
    """Reads input. Enter submits it once it is complete; Alt-Enter always inserts a newline."""

    def __init__(self, session: Session, history: HistoryFile) -> None:
        self._session = session
        self._history = history
        completions = CompletionSource(session)
        # Load in the background so that the first keystroke does not wait.
        threading.Thread(target=completions.load_keywords, name="themis-words", daemon=True).start()
        self._prompt: PromptSession[str] = PromptSession(
            multiline=True,
            key_bindings=_keys(),
            history=_FileHistory(history),
            completer=_AqlCompleter(completions),
            complete_in_thread=True,
            # Reserve space for the completion menu only once there is input, so results do not scroll away.
            complete_while_typing=Condition(lambda: bool(get_app().current_buffer.text)),
            lexer=_AqlLexer(completions),
            prompt_continuation=lambda width, _line, is_wrapped: ("" if is_wrapped else "... ").rjust(width),
            rprompt=_hint,
        )

    def read(self) -> str:
        """Read one complete input."""
        if warning := self._history.take_warning():
            print(warning)
        return self._prompt.prompt(self._session.prompt)


def _hint() -> str:
    app = get_app()
    return "  an empty line or a ; runs it" if "\n" in app.current_buffer.text and not app.is_done else ""


def _keys() -> KeyBindings:
    keys = KeyBindings()

    @keys.add("enter")
    def _(event: KeyPressEvent) -> None:
        buffer = event.current_buffer
        if buffer.complete_state is not None and buffer.complete_state.current_completion is not None:
            buffer.complete_state = None  # accept the completion
        elif is_complete(buffer.text):
            buffer.validate_and_handle()
        else:
            buffer.newline()

    @keys.add("escape", "enter")
    def _(event: KeyPressEvent) -> None:
        event.current_buffer.newline()

    return keys


class _FileHistory(History):
    """Adapts `HistoryFile` to prompt_toolkit."""

    def __init__(self, file: HistoryFile) -> None:
        super().__init__()
        self._file = file

    def load_history_strings(self) -> Iterable[str]:
        return reversed(self._file.read())

    def store_string(self, string: str) -> None:
        self._file.add(string)


class _AqlCompleter(Completer):
    def __init__(self, completions: CompletionSource) -> None:
        self._completions = completions

    def get_completions(self, document: Document, complete_event: CompleteEvent) -> Iterable[Completion]:
        for found in self._completions.suggest(document.text_before_cursor):
            yield Completion(found.text, -found.replaces, display_meta=found.description[:_DESCRIPTION_CHARS_MAX])


class _AqlLexer(Lexer):
    def __init__(self, completions: CompletionSource) -> None:
        self._completions = completions

    def lex_document(self, document: Document) -> Callable[[int], StyleAndTextTuples]:
        lines = list(split_lines([(self._style(token), token.text) for token in tokenize(document.text)]))
        return lambda number: lines[number] if number < len(lines) else []

    def _style(self, token: Token) -> str:
        is_keyword = token.kind == "word" and token.text.upper() in self._completions.keywords
        return _KEYWORD if is_keyword else _STYLES.get(token.kind, "")
