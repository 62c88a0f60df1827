FROM python:3.13-alpine
COPY counter.py /app/counter.py
USER 65534
CMD ["python3", "-u", "/app/counter.py"]
